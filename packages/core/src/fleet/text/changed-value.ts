/** Describes a changed value, as in "token timeout changes from 1000 ms to 2000 ms". The wording is part of the plan hash. */

/** Empty if the values are equal. */
export function changedValue(what: string, before: string, after: string): string[] {
  return before === after ? [] : [changeSentence(what, before, after)];
}

/** `what` may end in "of OBJECT" or "for OBJECT". */
export function changeSentence(what: string, before: string, after: string): string {
  return `${what} ${isPlural(what) ? "change" : "changes"} from ${before} to ${after}`;
}

/** Field titles can be plural or singular: "mount options of disk", "address of ip". */
function isPlural(what: string): boolean {
  const [noun = ""] = what.split(/ (?:of|for) /);
  return /[^s\s]s$/.test(noun);
}
