/** What a deployment did to the services that it could affect. */

export interface ServiceResult {
  cluster: string;
  /** The port rule or group. */
  name: string;
  /**
   * `harmed`: it worked before the change and stopped. `never-worked`: it is new, or has a new part, that doesn't work.
   * `already-broken`: it didn't work before either. `unverified`: there is no evidence either way.
   */
  result: "working" | "harmed" | "never-worked" | "already-broken" | "unverified";
  /** One or two sentences. */
  text: string;
  /** The last lines that a failed program logged. */
  log: string[];
}

/** The automatic rollback of one cluster or pair. */
interface Rollback {
  cluster: string;
  /** The rollback's own deployment. Null if it could not be started. */
  id: string | null;
  state: "running" | "done" | "failed";
}

export interface DeploymentOutcome {
  services: ServiceResult[];
  rollbacks: Rollback[];
  /** The hosts on which the application failed with its new settings. Each one's output in that job has the application's log. */
  failedRestarts?: { cluster: string; job: string; node: string }[];
}
