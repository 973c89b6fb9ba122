/** Parses `corosync-qdevice-tool -s -v`, which shows this node's connection to the witness. */

export interface QdeviceState {
  /** The state as printed by the tool: `Connected`, `Connecting`, `Disconnected`, ... */
  state: string;
  isConnected: boolean;
  /** Null while there is no connection. */
  isTls: boolean | null;
  /** How often it renews the witness's vote in Corosync. Only the verbose output has it. */
  voteIntervalMs: number | null;
}

/**
 * Returns null if the output has no state, because the daemon is not running or does not use the net model.
 */
export function readQdeviceTool(text: string): QdeviceState | null {
  const state = field(text, "State");
  if (state === null) return null;
  const isConnected = /^connected$/i.test(state);
  const tls = field(text, "TLS active");
  const interval = field(text, "VQ vote timer interval");
  return {
    state,
    isConnected,
    isTls: isConnected && tls !== null ? /^yes/i.test(tls) : null,
    voteIntervalMs: interval === null ? null : Number.parseInt(interval, 10),
  };
}

function field(text: string, label: string): string | null {
  const line = text.split("\n").find((row) => row.trim().startsWith(`${label}:`));
  return line === undefined ? null : line.slice(line.indexOf(":") + 1).trim();
}
