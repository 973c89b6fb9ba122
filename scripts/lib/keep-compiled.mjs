/** Before each test file of Vitest. Node writes its compile cache only if a process ends by itself, and Vitest kills its workers. */
import { flushCompileCache } from "node:module";
import { beforeAll } from "vitest";

beforeAll(() => flushCompileCache());
