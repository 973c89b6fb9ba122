/** How every command reads what a user gives it: files and standard input up to a limit, and the values of options. */
import { closeSync, openSync, readSync } from "node:fs";
import { decodeText } from "@bulkhead/core/fleet";

/** Far above any token, password, certificate or settings file. */
const inputBytesMax = 1024 * 1024;

const tooLarge = (name: string): Error =>
  Object.assign(new Error(`Cannot read ${name}: it is larger than 1 MB.`), { code: "larger than 1 MB" });

/** Reads a file, or an open descriptor, as text. */
export function readLimited(
  file: string | number,
  name = file === 0 ? "standard input" : String(file),
): string {
  return decodeText(readLimitedBytes(file, name), name);
}

/** Throws once the input is larger than 1 MB, so endless input cannot hang a command. */
export function readLimitedBytes(file: string | number, name: string): Buffer {
  const descriptor = typeof file === "number" ? file : openSync(file, "r");
  try {
    const bytes = Buffer.alloc(inputBytesMax + 1);
    for (let length = 0; length < bytes.length;) {
      const read = readSync(descriptor, bytes, length, bytes.length - length, null);
      if (read === 0) return bytes.subarray(0, length);
      length += read;
    }
    throw tooLarge(name);
  } finally {
    if (descriptor !== file) closeSync(descriptor);
  }
}

let isLimited = false;

/** Standard input for prompts and piped values. It fails after 1 MB. Start reading it in the same tick. */
export function limitedStdin(): typeof process.stdin {
  let length = 0;
  if (!isLimited)
    process.stdin.on("data", (chunk: Buffer | string) => {
      length += chunk.length;
      if (length > inputBytesMax) process.stdin.destroy(tooLarge("standard input"));
    });
  isLimited = true;
  return process.stdin;
}

/** The part of Commander's `Command` that is needed here. */
interface OptionParser {
  readonly commands: readonly OptionParser[];
  readonly options: readonly { long?: string | undefined; short?: string | undefined; required: boolean }[];
  parseOptions(args: string[]): { operands: string[]; unknown: string[] };
  error(message: string): never;
}

/** Commander would read `--comment --yes` as the comment "--yes". Applies to the command and all below it. */
export function refuseOptionsAsValues(command: OptionParser): void {
  const parseOptions = command.parseOptions.bind(command);
  const optionOf = (word: string | undefined): OptionParser["options"][number] | undefined =>
    command.options.find(({ long, short }) => word !== undefined && (word === long || word === short));
  command.parseOptions = (args) => {
    const own = args.includes("--") ? args.slice(0, args.indexOf("--")) : args;
    for (const [at, word] of own.entries()) {
      const [option, next] = [optionOf(word), own[at + 1]];
      if (option?.required && optionOf(next))
        command.error(
          `error: option '${word}' needs a value before '${next}'. If that is the value, write ${option.long ?? word}=${next}`,
        );
    }
    return parseOptions(args);
  };
  for (const each of command.commands) refuseOptionsAsValues(each);
}
