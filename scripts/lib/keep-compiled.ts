/** Vitest setup file. Node writes its compile cache only on a normal exit, and Vitest kills its workers. */
import { flushCompileCache } from "node:module";
import { beforeAll } from "vitest";

beforeAll(() => flushCompileCache());
