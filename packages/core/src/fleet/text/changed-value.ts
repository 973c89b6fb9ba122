/** How a changed value is told, in plans, adoption reports and warnings: "token timeout changes from 1000 ms to 2000 ms". */

/** Empty if both are the same. `what` may end with "of" or "for" an object, and begin with one and a colon. */
export function changedValue(what: string, before: string, after: string): string[] {
  if (before === after) return [];
  return [`${what} ${isPlural(what) ? "change" : "changes"} from ${before} to ${after}`];
}

/** Titles of fields are of both kinds: "mount options of disk", "address of ip". */
function isPlural(what: string): boolean {
  const [noun = ""] = what.replace(/^.*: /, "").split(/ (?:of|for) /);
  return /[^s\s]s$/.test(noun);
}
