/** Downloads a report as a web page. */
import fs from "node:fs";
import { errorCode, Failure } from "./failure.ts";
import type { Session } from "./session.ts";
import { writeLine } from "./terminal.ts";

/** Never overwrites a file. */
export async function saveHtmlReport(session: Session, path: string, file: string): Promise<void> {
  const { url, headers } = session.connection();
  const response = await fetch(`${url}${path}`, { headers });
  if (!response.ok) throw new Failure(`Could not download the HTML report (HTTP ${response.status}).`);
  try {
    fs.writeFileSync(file, await response.text(), { flag: "wx" });
  } catch (error) {
    throw new Failure(`Cannot write the report to ${file} (${errorCode(error)}).`);
  }
  if (!session.json()) writeLine(`Written to ${file}.`);
}
