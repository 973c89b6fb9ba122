/** Reads a CIB that an admin saved to a file, and what it reveals about the pair. */
import { getOwn, nameProblem, suggestName } from "@bulkhead/core/fleet";
import type { AdoptionFindings, AdoptionItem } from "@bulkhead/core/mscs";
import { XMLValidator } from "fast-xml-parser";
import { defaultTokenMs } from "../corosync/read-conf.ts";
import { child, element, parseXml, type XmlElement } from "../xml.ts";
import { adoptCib } from "./adopt-cib.ts";
import { valuesIn } from "./attribute-sets.ts";
import { descendants, sectionItems } from "./sections.ts";

const howToExport =
  'On a node of the cluster, run "cibadmin --query > cib.xml" or "pcs cluster cib > cib.xml", and import that file.';

export interface SavedCibFindings extends AdoptionFindings {
  /** The values that the file lacks, and their substitutes in the fleet file. */
  unknown: AdoptionItem[];
}

/** Throws an error that says why the text is no usable CIB. `name` overrides the cluster's name. */
export function adoptSavedCib(text: string, name?: string): SavedCibFindings {
  const cib = parseSavedCib(text);
  const named = valuesIn(sectionItems(cib, "crm_config"))["cluster-name"];
  const cluster = name ?? named ?? "pair";
  const names = nodeNames(cib);
  const enrolledAs = Object.fromEntries(
    names
      .filter((node) => nameProblem("node", node) !== null)
      .map((node) => [node, suggestName("node", node) ?? node]),
  );
  const nodes = names.map((node, index) => ({ name: node, nodeId: index + 1, addresses: [] }));
  const findings = adoptCib(cib, {
    cluster,
    nodes,
    networks: [],
    witness: null,
    tokenMs: defaultTokenMs,
    enrolledAs,
  });
  const unknown = [
    ...((name ?? named) === undefined
      ? [{ object: "name", text: "The cluster has no name in this file. Set one with --name." }]
      : []),
    {
      object: "nodes",
      text: `Assumed to be enrolled as ${names.map((node) => getOwn(enrolledAs, node) ?? node).join(" and ")}.`,
    },
    {
      object: "tokenMs",
      text: `Assumed to be Corosync's default of ${defaultTokenMs}. See totem.token in corosync.conf.`,
    },
    { object: "networks", text: "Left out. The heartbeat links are in corosync.conf." },
    {
      object: "witness",
      text: "Left out. If corosync.conf has a quorum device, enroll its host and name it.",
    },
  ];
  return { ...findings, unknown: findings.policy === null ? [] : unknown };
}

/** Remote nodes run resources, but are not members. */
function nodeNames(cib: XmlElement): string[] {
  const members = sectionItems(cib, "nodes").filter(
    ({ attributes }) => !["remote", "ping"].includes(attributes["type"] ?? ""),
  );
  return [...new Set(members.flatMap(({ attributes }) => attributes["uname"] ?? []))];
}

function parseSavedCib(whole: string): XmlElement {
  const start = whole.search(/<(cib|configuration)[\s>]/);
  if (start < 0) throw new Error(`${otherFormat(whole)}. ${howToExport}`);
  if (/<!(DOCTYPE|ENTITY)/i.test(whole))
    throw new Error(`it has a document type declaration, which no CIB has. ${howToExport}`);
  const root = whole.startsWith("<cib", start) ? "cib" : "configuration";
  // A prompt, a warning or a tool's envelope may surround the XML.
  const end = whole.lastIndexOf(`</${root}>`);
  if (end < 0) throw new Error(`it ends before </${root}>, so it is incomplete. ${howToExport}`);
  const text = whole.slice(start, end + root.length + 3);
  if (text.indexOf(`</${root}>`) !== end - start)
    throw new Error("it contains more than one CIB. Import them one at a time.");
  const verdict = XMLValidator.validate(text);
  if (verdict !== true) {
    const line = verdict.err.line + whole.slice(0, start).split("\n").length - 1;
    throw new Error(`line ${line} is not valid XML. ${howToExport}`);
  }
  const parsed = parseXml(text, root);
  const cib = root === "cib" ? parsed : element("cib", {}, [parsed]);
  const configuration = child(cib, "configuration");
  if (child(configuration, "resources") === undefined)
    throw new Error(`it has no resources section. ${howToExport}`);
  if (descendants(configuration ?? cib).some(({ name }) => name === "attributes" || name === "master_slave"))
    throw new Error(
      'it uses the schema of Heartbeat 2. Convert it with "cibadmin --upgrade --force", and export it again.',
    );
  return cib;
}

/** Says what the text is instead, without quoting it, because it may contain passwords. */
function otherFormat(text: string): string {
  if (/<(crm_mon|pacemaker-result)[\s>]/.test(text))
    return "it is the cluster's status, not its configuration";
  if (
    /^\s*(<\?xml[^>]*>\s*)?<(resources|constraints|nodes|crm_config|primitive|group|clone|status)[\s>/]/.test(
      text,
    )
  )
    return "it is only a part of a CIB";
  if (/^\s*(primitive|ms|clone|colocation|property) \S/m.test(text)) return "it is crm shell text, not XML";
  if (/^\s*(Cluster Name:|Resources:|Resource: |(#|\$|sudo)? *pcs )/m.test(text))
    return "it is pcs text, not XML";
  if (/^\s*totem\s*\{/m.test(text)) return "it is a corosync.conf";
  return "it has no <cib> element";
}
