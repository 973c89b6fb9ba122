/** `bulkhead restart`: restarts an application, the server behind a port rule, a worker or a replicated database. */
import { formatList, shellWord } from "@bulkhead/core/fleet";
import { type FleetObject, fullName, isService, resolveName } from "@bulkhead/core/names";
import type { Command } from "commander";
import { Failure } from "../failure.ts";
import { loadNames } from "../fleet-names.ts";
import { restartKinds } from "../name-arguments.ts";
import { print, printReport } from "../output.ts";
import type { Session } from "../session.ts";
import { writeLine } from "../terminal.ts";
import { databaseOf, groupNamed } from "./database/find.ts";
import { reportJob, watchJob } from "./database/job.ts";
import { failedOutput } from "./patch/follow.ts";
import { setExitCode } from "./wlbs/outcomes.ts";

export function addRestart(program: Command, session: Session): void {
  program
    .command("restart")
    .description(
      "restart a cluster's application host by host, a worker, a replicated database, or a port rule's server where it fails or on one host; exits with 1 if it still fails",
    )
    .argument("<name>", "a database's service, a worker, a port rule, a cluster or a host")
    .argument("[unit]", "the systemd unit, if the port rules name several")
    .option("--yes", "restart it on the named host even if it is serving clients", false)
    .action(async (name: string, unit: string | undefined, { yes }: { yes: boolean }) => {
      const all = await loadNames(session);
      const [object] = resolveName(all, name, restartKinds);
      if (!object?.cluster) return await restartDatabase(session, all, { name, unit });
      if (object.kind === "cluster" && unit === undefined && (await hasApplication(session, object.cluster)))
        return await restartApplication(session, object.cluster);
      const outcomes = await session.api().nodes.restartUnit.mutate({
        cluster: object.cluster,
        unit: unit ?? (await onlyUnit(session, object)),
        host: object.kind === "host" ? object.name : null,
        confirm: yes,
      });
      printReport(session.json(), outcomes, (all) =>
        all.map(({ node, message }) => `${node}: ${message}`).join("\n"),
      );
      setExitCode(outcomes);
    });
}

async function hasApplication(session: Session, name: string): Promise<boolean> {
  const { services } = await session.api().fleet.snapshot.query({ brief: true });
  return services.some(({ cluster, applicationUnits }) => cluster === name && applicationUnits);
}

async function restartApplication(session: Session, cluster: string): Promise<void> {
  const api = session.api();
  const job = await watchJob(session, await api.releases.restart.mutate({ cluster }));
  if (session.json()) return print(true, job, String);
  for (const line of await failedOutput(api, job)) writeLine(line);
}

async function restartDatabase(
  session: Session,
  all: readonly FleetObject[],
  { name, unit }: { name: string; unit: string | undefined },
): Promise<void> {
  const target = groupNamed(all, name);
  if (target === null || (await databaseOf(session, target)) === null)
    throw new Failure(
      `${name} is not a port rule, cluster or host. For a resource of a pair, use bulkhead mscs restart.`,
    );
  if (unit !== undefined)
    throw new Failure(`${name} is a database, so omit the unit.`, { exitCode: 2, wantsHint: false });
  await reportJob(session, await session.api().databases.restart.mutate(target));
}

async function onlyUnit(session: Session, object: FleetObject): Promise<string> {
  const name = fullName(object);
  const fleet = await session.api().fleet.snapshot.query({ brief: true });
  const own = fleet.services.filter(({ id, cluster, isWorker }) =>
    isService(object) ? id === name : cluster === object.cluster && !isWorker,
  );
  const [only, ...others] = new Set(own.flatMap(({ units = [] }) => units.slice(0, 1)));
  if (only === undefined)
    throw new Failure(
      `The fleet file names no unit for ${name}. To add one, run: bulkhead wlbs set-unit ${shellWord(object.cluster ?? "CLUSTER")} UNIT RULE`,
    );
  if (others.length === 0) return only;
  throw new Failure(`Specify the unit: ${name} has ${formatList([only, ...others])}.`, { exitCode: 2 });
}
