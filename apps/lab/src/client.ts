/**
 * Client for the lab's control socket. The protocol is one JSON line in each direction (docs/internals/lab.md), so other programs can
 * speak it without importing this module.
 */
import { closeSync, openSync } from "node:fs";
import { connect } from "node:net";
import { createInterface } from "node:readline";
import type { LabRequest, LabResponse } from "./control.ts";

/** Maximum path length of a Unix socket address. */
const socketPathMax = 107;

/** Sends one request to the lab in `dataDir` and resolves with the response. Rejects if no lab is listening. */
export async function requestLab(dataDir: string, request: LabRequest): Promise<LabResponse> {
  const path = `${dataDir}/lab.sock`;
  if (Buffer.byteLength(path) < socketPathMax) return sendRequest(path, request);
  // An open directory has a short path under /proc, however long its real path is.
  const directory = openSync(dataDir, "r");
  try {
    return await sendRequest(`/proc/self/fd/${directory}/lab.sock`, request);
  } finally {
    closeSync(directory);
  }
}

function sendRequest(path: string, request: LabRequest): Promise<LabResponse> {
  return new Promise((resolve, reject) => {
    const socket = connect(path);
    socket.on("error", () =>
      reject(new Error("No lab is running in this data directory. Start one with `npm start`.")),
    );
    socket.on("close", () => reject(new Error("The lab closed the connection without responding.")));
    const lines = createInterface({ input: socket });
    // Readline re-emits the socket's error, which is handled above.
    lines.on("error", () => undefined);
    lines.once("line", (line) => {
      resolve(JSON.parse(line) as LabResponse);
      socket.destroy();
    });
    socket.write(`${JSON.stringify(request)}\n`);
  });
}
