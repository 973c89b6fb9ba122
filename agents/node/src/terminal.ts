/** All output of `bulkhead-agent` commands. Text from the controller, other nodes or the command line must not act on the terminal. */
import { escapeControls } from "@bulkhead/core/fleet";

export function write(text: string, stream: "stdout" | "stderr" = "stdout"): void {
  process[stream].write(escapeControls(text, "\n\t"));
}

export function writeLine(text: string, stream?: "stdout" | "stderr"): void {
  write(`${text}\n`, stream);
}
