/** Finds the log of a cluster's application: that of its unit on a host where it fails, or else on one that serves. */
import { shellLine } from "@bulkhead/core/fleet";
import { fullName, nodeKinds, resolveName } from "@bulkhead/core/names";
import { loadNames } from "../fleet-names.ts";
import type { Session } from "../session.ts";
import { writeLine } from "../terminal.ts";

/** Null unless the name is that of a cluster with an application, or of its port rule. A node or group of the same name wins. */
export async function findApplicationLog(
  session: Session,
  name: string,
  chosenUnit?: string,
): Promise<{ name: string; unit: string } | null> {
  const all = await loadNames(session);
  const [object, ...others] = resolveName(all, name, ["cluster", "rule"]);
  if (!object || others.length > 0 || resolveName(all, name, [...nodeKinds, "group"]).length > 0) return null;
  const { services } = await session.api().fleet.snapshot.query({ brief: true });
  const rules = services.filter(
    ({ id, cluster, applicationUnits }) =>
      applicationUnits && (object.kind === "rule" ? id === fullName(object) : cluster === object.cluster),
  );
  const nodes = rules.flatMap((rule) => rule.nodes);
  const host =
    nodes.find(({ health }) => health === "fails") ??
    nodes.find(({ health }) => health === "works") ??
    nodes[0];
  const unit = chosenUnit ?? rules[0]?.applicationUnits?.[0];
  if (!host || unit === undefined) return null;
  const other = nodes.find(({ node }) => node !== host.node);
  const hint = other ? ` For another host: bulkhead logs ${shellLine([other.node, "--unit", unit])}` : "";
  if (!session.json()) writeLine(`The log of ${unit} on ${host.node}.${hint}`, "stderr");
  return { name: host.node, unit };
}
