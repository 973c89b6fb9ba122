/** Imports keepalived's configuration as a fleet file, written as a person would: without defaults, and with short comments. */
import { shellWord } from "@bulkhead/core/fleet";
import {
  type Conversion,
  convertKeepalived,
  type ImportedCluster,
  type ImportRequest,
} from "@bulkhead/core/keepalived";
import { Document, isMap, isScalar, isSeq, type Node, visit } from "yaml";
import { lookalikeAtEnds } from "./lookalike-characters.ts";

export interface KeepalivedImport extends Omit<Conversion, "clusters"> {
  /** The names of the imported clusters. */
  clusters: string[];
  /** Has only the imported clusters. Empty if there are none. */
  fleetFile: string;
}

/** Throws an ImportError if the files cannot be read. */
export function importKeepalived(request: ImportRequest): KeepalivedImport {
  const { clusters, ...report } = convertKeepalived(request);
  return {
    clusters: clusters.map(({ name }) => name),
    fleetFile: clusters.length > 0 ? fleetText(clusters) : "",
    ...report,
  };
}

function fleetText(clusters: readonly ImportedCluster[]): string {
  // Maps, because an object would move a name such as "80" to the front.
  const wlbs = new Map(clusters.map((cluster) => [cluster.name, fieldsOf(cluster)]));
  const document = new Document({ version: 1, wlbs }, { aliasDuplicateObjects: false });
  const names = clusters.map(({ name }) => name).join(" ");
  document.commentBefore = ` Imported from keepalived. To keep your other clusters and pairs, plan and apply with --only ${names}`;
  visit(document, {
    Pair(_key, { key, value }, path) {
      // The ancestors of a cluster's field are the document, and a map and a pair each for the file, wlbs and the cluster.
      if (path.length < 6 || !isScalar(key) || !(isMap(value) || isSeq(value))) return;
      const isSection =
        path.length === 6
          ? key.value !== "vips" || value.items.length > 4
          : path.length === 8 && value.has("ports");
      if (isSeq(value) && value.items.some(isMap))
        for (const item of value.items.filter(isMap)) item.flow = true;
      else value.flow = !isSection;
    },
    Seq(_key, list) {
      // As in the manual: { id: 1 }, but [80, 443].
      const write = list.toString.bind(list);
      if (list.flow)
        list.toString = (context, ...rest) =>
          write(context && { ...context, flowCollectionPadding: "" }, ...rest);
    },
    Scalar(_key, scalar) {
      if (scalar.value === null) scalar.source = "";
      if (
        typeof scalar.value === "string" &&
        (lookalikeAtEnds(scalar.value) !== null || /\n/.test(scalar.value))
      )
        scalar.type = "QUOTE_DOUBLE";
    },
  });
  for (const { name, hosts, rules } of clusters) {
    const comment = (path: string[], text: string, place: "comment" | "commentBefore" = "comment") => {
      (document.getIn(["wlbs", name, ...path], true) as Node)[place] = ` ${text}`;
    };
    comment(["mode"], "needs nothing from switches and routers");
    comment(["replaces"], `the hosts wait for: bulkhead wlbs switch ${shellWord(name)}`);
    for (const host of hosts) if (host.todo !== null) comment(["hosts", host.name], `TODO: ${host.todo}`);
    const comments = new Set([""]);
    for (const rule of rules) {
      if (rule.fields["ports"] === null)
        comment(["rules", rule.name], "TODO: fill in the ports that the firewall marks", "commentBefore");
      else if (!comments.has(rule.comment)) comment(["rules", rule.name], rule.comment, "commentBefore");
      comments.add(rule.comment);
    }
  }
  return document.toString({ lineWidth: 0 });
}

function fieldsOf({ vips, failbackDelayS, hosts, rules }: ImportedCluster): object {
  return {
    vips,
    // These two work wherever VRRP did: no shared MAC, and no multicast group that a switch could filter.
    mode: "direct",
    heartbeatTransport: "unicast",
    failbackDelayS: failbackDelayS || undefined,
    replaces: "keepalived",
    hosts: new Map(
      hosts.map(({ name, dedicatedIp }, at) => [name, { id: at + 1, dedicatedIp: dedicatedIp ?? undefined }]),
    ),
    rules: new Map(rules.map(({ name, fields }) => [name, fields])),
  };
}
