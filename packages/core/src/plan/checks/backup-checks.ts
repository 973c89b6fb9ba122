/** B-backup: the backups that Bulkhead takes. */
import {
  closestNames,
  defineMessages,
  didYouMean,
  isSameJson,
  type Message,
  type Repository,
} from "../../fleet/index.ts";
import { stanzaOf } from "../../mscs/index.ts";
import type { Policies } from "../clusters.ts";
import { nodeNamed } from "../intent-queries.ts";
import { witnessAddress } from "../pair-networks.ts";
import { type Objects, type RefusalMessage, refs, refusal, warning } from "../refusals.ts";
import { repositoriesIn } from "../repositories.ts";
import type { Intent, Inventory, Removal } from "../types.ts";
import { type GroupContext, groupObjects, groupsOf } from "./iteration.ts";

const idOf = ({ cluster, name }: GroupContext): string => `${cluster}/${name}`;
const placeOf = ({ cluster, name }: GroupContext): Objects => [
  ["fleet", `mscs.${cluster}.groups.${name}.backup`],
];
const otherMachine = "Name the pair's witness, or another enrolled machine outside the front tier.";

const say = defineMessages({
  "not-replicated": (at: GroupContext) =>
    refusal("B-backup", placeOf(at), {
      message: `Bulkhead cannot back up ${idOf(at)}`,
      reason: "It backs up groups with exactly one resource of type replicatedPostgresql.",
      fix: "Remove machine, and name your own tool in backup.command.",
    }),
  "machine-not-enrolled": (at: GroupContext, node: string, similar: string[]) =>
    refusal("B-not-enrolled", placeOf(at), {
      message: `The backup machine ${node} of ${idOf(at)} is not enrolled`,
      reason: "Its agent sets up pgBackRest.",
      mentions: refs("node", similar),
      fix: didYouMean(similar) ?? otherMachine,
    }),
  "machine-unsuited": (at: GroupContext, node: string, why: "front" | "own" | "address") =>
    refusal("B-backup", placeOf(at), {
      about: [node, why],
      message: `${node} cannot be the backup machine of ${idOf(at)}`,
      mentions: refs("node", [node]),
      reason: {
        front: "It is a front host. Those face the clients, and must not hold a copy of the database.",
        own: "It is a node of that pair, so its backups would be lost together with the database.",
        address: "It has no static address at which the nodes could reach it.",
      }[why],
      fix: otherMachine,
    }),
  "same-stanza": (at: GroupContext, other: GroupContext, stanza: string) =>
    refusal("B-backup", placeOf(at), {
      about: [stanza],
      message: `${idOf(at)} and ${idOf(other)} both have the stanza ${stanza}`,
      mentions: refs("mscs-cluster", [other.cluster]),
      reason: "A stanza holds the backups of one database.",
      fix: "Set another backup.stanza for the group that has no backups yet.",
    }),
  "own-archiving": (at: GroupContext, name: string) =>
    refusal("B-backup", placeOf(at), {
      about: [name],
      message: `${idOf(at)} sets ${name}, although Bulkhead takes its backups`,
      reason: "The backups need Bulkhead's own archiving of the WAL.",
      fix: `Remove ${name} from settings.`,
    }),
  "key-changes": ({ cluster, group }: Repository) =>
    warning("B-backup", groupObjects({ cluster, name: group }), {
      message: `This plan changes the encryption key of the backups of ${cluster}/${group}`,
      reason:
        "A repository opens only with the key that it was created with. With any other, archiving and backups fail.",
      fix: "Apply this only to correct a wrong key. For a new key, also set a new backup.stanza.",
    }),
  "repository-removal": ({ cluster, group }: Repository): Removal => ({
    object: { kind: "group", name: group },
    cluster,
    what: `the earlier backups of ${cluster}/${group}`,
    text: `the backups of ${cluster}/${group} move to another stanza or place: the earlier ones stay where they are, but restores no longer use them`,
  }),
  "key-removal": ({ cluster, group }: Repository): Removal => ({
    object: { kind: "group", name: group },
    cluster,
    what: `the backup key of ${cluster}/${group}`,
    text: `the backups of ${cluster}/${group} get another key: unless it is their original key, backups and restores fail`,
  }),
});

export function checkBackups(intent: Intent, inventory: Inventory): RefusalMessage[] {
  const managed = Object.entries(intent.mscs)
    .flatMap(([cluster, pair]) => groupsOf(cluster, pair))
    .filter(({ group }) => group.backup?.machine);
  const stanzaAt = ({ cluster, name, group }: GroupContext): string => stanzaOf(cluster, { ...group, name });
  return managed.flatMap((at, index) => {
    const [server, second] = at.group.resources.filter((one) => one.type === "replicatedPostgresql");
    if (server === undefined || second !== undefined) return [say("not-replicated", at)];
    const twin = managed.slice(0, index).find((other) => stanzaAt(other) === stanzaAt(at));
    return [
      ...checkMachine(at, intent, inventory),
      ...(twin ? [say("same-stanza", at, twin, stanzaAt(at))] : []),
      ...Object.keys(server.settings ?? {})
        .filter((name) => /^archive_(mode|command|library)$/i.test(name))
        .map((name) => say("own-archiving", at, name)),
    ];
  });
}

function checkMachine(at: GroupContext, intent: Intent, inventory: Inventory): RefusalMessage[] {
  const node = at.group.backup?.machine ?? "";
  if (nodeNamed(inventory, node) === undefined) {
    const enrolled = inventory.nodes.map(({ name }) => name);
    return [say("machine-not-enrolled", at, node, closestNames(enrolled, node))];
  }
  if (at.pair.nodes.includes(node)) return [say("machine-unsuited", at, node, "own")];
  if (Object.values(intent.wlbs).some(({ hosts }) => Object.hasOwn(hosts, node)))
    return [say("machine-unsuited", at, node, "front")];
  const hasAddress = witnessAddress(intent, inventory, { cluster: at.cluster, node }) !== null;
  return hasAddress ? [] : [say("machine-unsuited", at, node, "address")];
}

export function checkBackupKeys(before: Policies, after: Policies): RefusalMessage[] {
  return withAnotherKey(before, after).map((one) => say("key-changes", one));
}

/** The backups that a plan puts out of reach. Only the admin knows whether a new key or place is the right one. */
export function abandonedBackups(before: Policies, after: Policies): Message<Removal>[] {
  const deployed = repositoriesIn(before);
  const moved = repositoriesIn(after).filter((one) =>
    deployed.some((old) => old.cluster === one.cluster && old.group === one.group && !isSamePlace(old, one)),
  );
  return [
    ...withAnotherKey(before, after).map((one) => say("key-removal", one)),
    ...moved.map((one) => say("repository-removal", one)),
  ];
}

function withAnotherKey(before: Policies, after: Policies): Repository[] {
  const deployed = repositoriesIn(before);
  return repositoriesIn(after).filter((one) =>
    deployed.some((old) => isSamePlace(old, one) && old.encryptionKey !== one.encryptionKey),
  );
}

function isSamePlace(a: Repository, b: Repository): boolean {
  const place = ({ machine, s3, directory, stanza }: Repository): unknown[] => [
    s3 ? [s3.endpoint, s3.bucket] : machine.node,
    directory,
    stanza,
  ];
  return isSameJson(place(a), place(b));
}
