/** The part of an adoption report about resources, groups and clones: what the first write changes, and what it keeps. */

import { changedValue, getOwn } from "../../fleet/index.ts";
import {
  type CibGroup,
  type CibModel,
  type CibOperation,
  type CibPrimitive,
  primitivesOf,
} from "../pacemaker/cib-model.ts";
import { structuralCloneMeta } from "../pacemaker/decompile-clone.ts";
import { isWithheld, returnsToPreferred } from "../pacemaker/decompile-kept.ts";
import { agentName } from "../pacemaker/guarded-agents.ts";
import type { MscsGroup, MscsPolicy } from "../types.ts";
import type { ExistingCib, ExistingResource } from "./existing.ts";
import { type AdoptionItem, type ItemLists, listed } from "./report.ts";

/** `found` is the existing configuration, already arranged in the policy's groups. */
interface Adoption {
  policy: MscsPolicy;
  found: CibModel;
  written: CibModel;
}

const unchanged = "Can be managed without changes.";

export function resourceItems(existing: ExistingCib, adoption: Adoption): ItemLists {
  const { policy, found, written } = adoption;
  const lists: ItemLists = { asIs: [], changes: [], kept: [] };
  const add = (object: string, sentences: string[]) => {
    if (sentences.length === 0) lists.asIs.push({ object, text: unchanged });
    else lists.changes.push({ object, text: sentences.join(" ") });
  };
  for (const group of policy.groups) {
    const own = group.resources.flatMap(({ name }) => existing.resources.find(({ id }) => id === name) ?? []);
    add(`group ${group.name}`, [...layoutSentences(group, own), ...groupSentences(group, adoption)]);
    for (const resource of own) {
      const [old, next] = [found, written].map((model) =>
        primitivesOf(model).find(({ id }) => id === resource.id),
      );
      if (old === undefined || next === undefined) continue;
      add(`primitive ${resource.id}`, [
        ...cloneSentences(resource, adoption),
        ...primitiveSentences(old, next),
      ]);
      lists.kept.push(...keptSettings(resource, old, found));
    }
  }
  return lists;
}

function layoutSentences({ name }: MscsGroup, own: readonly ExistingResource[]): string[] {
  const idsOf = (items: readonly ExistingResource[]) => listed(items.map(({ id }) => id));
  const loose = own.filter(({ top }) => top.startsWith("primitive "));
  const former = own.find(({ top }) => top.startsWith("group "))?.group ?? name;
  const split = own.filter(({ top, group }) => group !== null && !top.startsWith("group "));
  return [
    ...(loose.length > 0 ? [`A new Pacemaker group holds ${idsOf(loose)}.`] : []),
    ...(former === name ? [] : [`It is renamed from ${former}, which a fleet file cannot use.`]),
    ...(split.length === 1 ? [`The group ${split[0]?.group} inside ${split[0]?.top} is removed.`] : []),
    ...(split.length > 1
      ? [
          `The group in ${split[0]?.top} becomes one clone each for ${idsOf(split)}, in that order. The last keeps the ID, and what the group needed now applies to the first.`,
        ]
      : []),
  ];
}

function groupSentences({ name }: MscsGroup, { found, written }: Adoption): string[] {
  const [old, next] = [found, written].map(({ groups }) => groups.find(({ id }) => id === name));
  if (old === undefined || next === undefined) return [];
  const { "resource-stickiness": stickiness } = next.meta;
  const namesOf = ({ members }: CibGroup) => listed(members.map(({ id }) => id));
  const others = (meta: Record<string, string>) => ({ ...meta, "resource-stickiness": "" });
  const effect =
    returnsToPreferred(old, found) && !returnsToPreferred(next, written)
      ? "It no longer returns to its preferred owner unless you set failback.allow"
      : "Pacemaker no longer moves it to balance the nodes";
  return [
    ...(stickiness === old.meta["resource-stickiness"]
      ? []
      : [`${effect} (resource-stickiness ${stickiness}).`]),
    ...sentence([
      ...recordLines(others(old.meta), others(next.meta)),
      ...changedValue("resource order", namesOf(old), namesOf(next)),
    ]),
  ];
}

function cloneSentences({ id, top }: ExistingResource, { found, written }: Adoption): string[] {
  const [old, next] = [found, written].map(({ clones = [] }) =>
    clones.find(({ primitive }) => primitive.id === id),
  );
  if (old === undefined || next === undefined) return [];
  const options = (meta: Record<string, string>) =>
    Object.fromEntries(
      Object.entries(meta).filter(([name]) => name === "priority" || !structuralCloneMeta.includes(name)),
    );
  return [
    ...(top.startsWith("master ")
      ? [`The element ${top} becomes a promotable clone, which is the same in today's syntax.`]
      : []),
    ...sentence(recordLines(options(old.meta), options(next.meta))),
  ];
}

function primitiveSentences(old: CibPrimitive, next: CibPrimitive): string[] {
  const isKnown = (operation: CibOperation) =>
    old.operations.some((other) => operationText(other) === operationText(operation));
  const added = next.operations.filter((operation) => !isKnown(operation)).map(operationText);
  const agent = agentName(next.agent);
  return [
    ...(agent === agentName(old.agent)
      ? []
      : [`Its agent becomes ${agent}, which checks that a stop has released the disk.`]),
    ...sentence([...recordLines(old.attributes, next.attributes), ...recordLines(old.meta, next.meta)]),
    ...(added.length === 0 ? [] : [`It gets ${listed(added)}.`]),
  ];
}

function operationText({ name, role, intervalS, timeoutS, checkLevel }: CibOperation): string {
  if (name !== "monitor") return `a ${name} timeout of ${timeoutS} s`;
  const subject = role === undefined ? "" : role === "Promoted" ? " of the primary" : " of the replica";
  return `a ${checkLevel === undefined ? "" : "thorough "}check${subject} every ${intervalS} s`;
}

const sentence = (clauses: readonly string[]): string[] =>
  clauses.length === 0 ? [] : [`${clauses.join("; ")}.`];

function recordLines(old: Record<string, string>, wanted: Record<string, string>): string[] {
  const names = [...new Set([...Object.keys(old), ...Object.keys(wanted)])];
  return names.flatMap((name) =>
    changedValue(name, getOwn(old, name) ?? "none", getOwn(wanted, name) ?? "none"),
  );
}

const modeledMeta = ["migration-threshold", "failure-timeout", "critical", "ordered", "collocated"];

/** Names the settings that stay in Pacemaker although the fleet file doesn't show them. */
function keptSettings(
  { id, extras }: ExistingResource,
  primitive: CibPrimitive,
  { groups }: CibModel,
): AdoptionItem[] {
  const { agent, attributes, meta, operations } = primitive;
  const [start, stop] = ["start", "stop"].map(
    (name) => operations.find((item) => item.name === name)?.timeoutS,
  );
  const { priority: _, ...groupMeta } = groups.find(({ members }) => members[0] === primitive)?.meta ?? {};
  const settings = [
    ...Object.entries(attributes)
      .filter(([name, value]) => agent.class !== "ocf" || isWithheld(name, value))
      .map(([name]) => `the parameter ${name}`),
    ...Object.keys(meta).filter((name) => !modeledMeta.includes(name)),
    ...Object.keys(groupMeta)
      .filter((name) => !modeledMeta.includes(name))
      .map((name) => `${name} of its group`),
    ...(start === stop ? [] : [`the stop timeout of ${stop} s`]),
    ...extras,
  ];
  return settings.length === 0
    ? []
    : [
        {
          object: `settings of ${id}`,
          text: `Still in effect, but not in the fleet file: ${listed(settings)}.`,
        },
      ];
}
