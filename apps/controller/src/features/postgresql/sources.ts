/** What the parts of this feature work with. */
import type { Services } from "@bulkhead/api";
import type { PairOperation } from "@bulkhead/core/mscs";
import type { Base } from "../../base/feature.ts";
import type { JobRunner } from "../jobs/job-runner.ts";
import type { AskSources } from "../nodes/ask-database.ts";
import type { NamedSecrets } from "../secrets/named-secrets.ts";
import type { ServiceVerifier } from "../services/feature.ts";
import type { Readings } from "./servers/readings.ts";

export interface Sources extends AskSources, Pick<Base, "db" | "clock" | "log"> {
  readings: Readings;
  runner: JobRunner;
  namedSecrets: Pick<NamedSecrets, "resolve">;
  verifier: ServiceVerifier;
  mscs: Pick<Services["mscs"], "command">;
  /** A pair's recent operations. A move stays running until its result has been checked from outside. */
  operations(pair: string): readonly PairOperation[];
}
