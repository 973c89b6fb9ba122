/** Lists a WAL archive. It can have millions of files, so consecutive segments arrive as one line. */
import type { ArchivedRun } from "@bulkhead/core/mscs";

const script = `{ "$@" && echo complete; } | awk -F/ '
  function flush() { if (first != "") print first, last; first = "" }
  /^complete$|history$/ { flush(); print $NF }
  substr($NF, 25, 1) == "-" {
    number = 0
    for (i = 17; i <= 24; i++) number = number * 16 + index("123456789ABCDEF", substr($NF, i, 1))
    if (substr($NF, 1, 16) "" != substr(last, 1, 16) "" || number > previous + 1) flush()
    last = substr($NF, 1, 24); previous = number
    if (first == "") first = last
  }'`;

export function listCommand(pgbackrest: readonly string[], path: string): [string, ...string[]] {
  return ["sh", "-c", script, "sh", ...pgbackrest, "--recurse", "repo-ls", path];
}

/** `histories` are file names. Null if pgBackRest has failed. */
export function parseListing(output: string): { runs: ArchivedRun[]; histories: string[] } | null {
  const lines = output.split("\n");
  if (!lines.includes("complete")) return null;
  return {
    runs: [...output.matchAll(/^([0-9A-F]{24}) ([0-9A-F]{24})$/gm)].map(([, first = "", last = ""]) => [
      first,
      last,
    ]),
    histories: lines.filter((line) => /^[0-9A-F]{8}\.history$/.test(line)),
  };
}
