/** The steps of production.md that protect a fleet against the loss of its controller. */
import { command } from "./manual.ts";

/** Runs a command line on the controller's machine, and resolves with its output. */
type Run = (line: string) => Promise<string>;

/** Appends the name of a file with this text. The result begins with the command and ends like any other, so a `Run` can wrap it. */
const withFile = (line: string, text: string): string => `${line} /dev/stdin <<'END' &&\n${text}\nEND\ntrue`;

export async function addDeadMansSwitch(run: Run, url: string): Promise<void> {
  await run(withFile(command(/ alerts add deadman /).replace(/ \S+$/, ""), url));
}

export async function savePassphrase(run: Run): Promise<void> {
  const line = command(/^bulkhead server passphrase/);
  await run(withFile(`${line} --passphrase-file`, (await run(line)).trim()));
}
