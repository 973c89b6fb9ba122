/** Finds the log of a worker: that of its unit on the host that runs it, or on which it fails. */
import { shellLine, workerLogUnit } from "@bulkhead/core/fleet";
import { fullName, nodeKinds, resolveName, whyUnusable } from "@bulkhead/core/names";
import { Failure } from "../failure.ts";
import { loadNames } from "../fleet-names.ts";
import type { Session } from "../session.ts";
import { writeLine } from "../terminal.ts";

/** Null unless the name is a worker's. A node or group of the same name wins. */
export async function findWorkerLog(
  session: Session,
  name: string,
  chosenUnit?: string,
): Promise<{ name: string; unit: string } | null> {
  const all = await loadNames(session);
  if (resolveName(all, name, [...nodeKinds, "group"]).length > 0) return null;
  const found = resolveName(all, name, ["worker"]);
  const why = whyUnusable(name, found);
  if (why !== null) throw new Failure(why, { exitCode: 2, wantsHint: false });
  const [worker] = found;
  if (!worker) return null;
  const { services } = await session.api().fleet.snapshot.query({ brief: true });
  const { nodes = [], units: [own = ""] = [] } = services.find(({ id }) => id === fullName(worker)) ?? {};
  const host =
    nodes.find(({ share }) => share > 0) ??
    nodes.find(({ health }) => health === "fails") ??
    nodes.find(({ health }) => health !== "lost" && health !== "silent") ??
    nodes[0];
  if (!host) return null;
  const unit = chosenUnit ?? workerLogUnit({ unit: own });
  const other = nodes.find((each) => each !== host);
  const hint = other ? ` For another host: bulkhead logs ${shellLine([other.node, "--unit", unit])}` : "";
  if (!session.json()) writeLine(`The log of ${unit} on ${host.node}.${hint}`, "stderr");
  return { name: host.node, unit };
}
