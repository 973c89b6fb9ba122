/** Errors from the Pacemaker and Corosync tools. Messages include a fix where there is one. */
import { installCommand } from "@bulkhead/core/fleet";
import { thisDistribution } from "./machine/this-distribution.ts";

/** A program is not installed. */
export class MissingToolError extends Error {
  constructor(command: string) {
    const need = command.includes("qnetd") ? "witness" : "pair";
    super(
      command === "systemctl"
        ? "systemctl was not found. Bulkhead starts Pacemaker and Corosync through systemd, so use a host that runs it"
        : `${command} is not installed. Run: ${installCommand(thisDistribution(), [need])}`,
    );
    this.name = "MissingToolError";
  }
}

/**
 * A tool exited with an error. `code` is its exit code, or null if it was killed by a signal or timed out.
 */
export class PacemakerError extends Error {
  readonly code: number | null;

  constructor(message: string, code: number | null) {
    super(message);
    this.name = "PacemakerError";
    this.code = code;
  }
}
