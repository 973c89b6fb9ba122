/** Writes all `bulkhead-agent` output, escaping control characters so that untrusted text cannot affect the terminal. */
import { escapeControls } from "@bulkhead/core/fleet";

export function write(text: string, stream: "stdout" | "stderr" = "stdout"): void {
  process[stream].write(escapeControls(text, "\n\t"));
}

export function writeLine(text: string, stream?: "stdout" | "stderr"): void {
  write(`${text}\n`, stream);
}
