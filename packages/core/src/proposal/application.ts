/** The application behind a new cluster's web server. */

import { machinesNamed } from "../draft/machines.ts";
import { mapAt } from "../draft/plain-data.ts";
import { type Answers, type Site, surveyOf } from "./answers.ts";
import { commonUnit, homeOf, webPorts } from "./machines.ts";

/** The units that all hosts have found, if any. Null if the cluster exists already, or an agent is too old for an application. */
export function foundApplication(site: Site, answers: Answers): string[] | null {
  const names = machinesNamed(site.machines, answers.machines).map(({ name }) => name);
  const found = names.map((name) => surveyOf(site, name)?.upstreamUnits);
  const isNew = !("hosts" in mapAt(site.file, "wlbs", homeOf(site, answers) ?? ""));
  if (!isNew || found.includes(undefined)) return null;
  // A web server can pass requests to itself.
  const servers = webPorts.map((port) => commonUnit(site, names, port));
  return (found[0] ?? []).filter(
    (unit) => !servers.includes(unit) && found.every((units) => units?.includes(unit)),
  );
}
