/** Reads a secret from a prompt or standard input, because arguments end up in the shell's history. */

import { buffer } from "node:stream/consumers";
import { decodeText } from "@bulkhead/core/fleet";
import { limitedStdin } from "@bulkhead/runtime/user-input";
import { Failure } from "./failure.ts";
import { promptFor } from "./prompt.ts";

/** A byte-order mark and the final line break are not part of the value. */
export async function pipedSecret(): Promise<string> {
  return decodeText(await buffer(limitedStdin()), "standard input").replace(/\r?\n$/, "");
}

/** Asks only once, so it is for a secret that another system verifies. */
export async function readSecret(title: string): Promise<string> {
  const [value] = process.stdin.isTTY
    ? await promptFor({ question: `${title}:`, isSecret: true })
    : [await pipedSecret()];
  if (value) return value;
  throw new Failure(`${title}: nothing was entered. Type it at the prompt or pipe it in.`, {
    exitCode: 2,
    wantsHint: false,
  });
}
