/** Every file begins with a verified reset. A file of independent scenarios also resets before each one. */
import { beforeAll, beforeEach } from "vitest";
import { keepJournalsOnFailure } from "../journals.ts";
import { resetLab } from "../reset.ts";

beforeAll(resetLab);
beforeEach(keepJournalsOnFailure);
