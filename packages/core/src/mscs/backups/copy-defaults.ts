/** What the command line and the console propose for a copy. */

/** How long a copy runs. */
export const copyHours = { usual: 24, max: 14 * 24 } as const;

/** The name in production of a database, or of a table that is written as in SQL. */
export function recoveredName(database: string, table: string | null): string {
  const [, quoted, plain = ""] = /"([^"]+)"$|([^.]*)$/.exec(table ?? "") ?? [];
  return `${table === null ? database : (quoted ?? plain.toLowerCase())}_recovered`;
}
