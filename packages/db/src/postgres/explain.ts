/** Turns the last words of `initdb` or `postgres` into a sentence that says what to do. */

export const diskFull = /No space left on device|Disk quota exceeded/i;

const cures: [RegExp, string][] = [
  [diskFull, "The disk is full. Free some space and start again; nothing was lost."],
  [
    /Permission denied|Operation not permitted/i,
    "The server account may not use this directory. Choose another --data directory or correct its permissions.",
  ],
  [/Address already in use|could not bind/i, "The port is in use. Leave the port out to get a free one."],
  [/Read-only file system/i, "The file system is read-only. Choose another --data directory."],
  [
    /could not (create|resize) shared memory|Cannot allocate memory/i,
    "The machine has too little memory, or its /dev/shm is too small. Give it more, or set BULKHEAD_DATABASE_URL.",
  ],
  [
    /error while loading shared libraries/i,
    "A system library is missing. Install it, or set BULKHEAD_DATABASE_URL to a Postgres of your own.",
  ],
];

/** `what` completes "Could not ...". The line with the cause is quoted, or the last ones if the cause is unknown. */
export function explainFailure(what: string, dataDir: string, lines: readonly string[]): string {
  const failure = `Could not ${what} in ${dataDir}`;
  for (const [pattern, cure] of cures) {
    const cause = lines.find((line) => pattern.test(line));
    if (cause !== undefined)
      return `${failure} (${cause.replace(/^.*?(FATAL|PANIC|LOG|error): +/, "")}). ${cure}`;
  }
  const cure = "Read the lines below, or set BULKHEAD_DATABASE_URL to use your own Postgres.";
  return `${failure}. ${cure}\n${lines.slice(-6).join("\n")}`;
}
