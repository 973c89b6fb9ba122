/** The effects of a rename. The planner has no rename: it removes the old object and creates the new one. */

import { rulesOf } from "@bulkhead/core/draft/cluster-edits";
import {
  entriesAt,
  listAt,
  mapAt,
  type Path,
  type PlainMap,
  plainAt,
  textAt,
} from "@bulkhead/core/draft/plain-data";
import { formatList } from "@bulkhead/core/fleet";
import { stanzaOf } from "@bulkhead/core/mscs";
import { disruptive, type Effect, harmless } from "../actions/effect.ts";
import { kindAt, referencesTo } from "../fleet-file/rename.ts";

interface Files {
  file: PlainMap;
  deployedFile: PlainMap;
}

/** An adopted pair is running before it is first deployed. */
function runningObject({ file, deployedFile }: Files, path: Path): PlainMap | null {
  const pair = mapAt(file, ...path.slice(0, 2));
  const isNewlyAdopted = pair["engine"] === "adopted" && !plainAt(deployedFile, ...path.slice(0, 2));
  const found = isNewlyAdopted ? plainAt(file, ...path) : deployedAt(deployedFile, path);
  return found === undefined ? null : mapAt(found);
}

function deployedAt(deployedFile: PlainMap, path: Path) {
  const cluster = plainAt(deployedFile, ...path.slice(0, 2));
  return cluster && kindAt(path) === "port rule"
    ? plainAt(rulesOf(mapAt(cluster)), ...path.slice(3))
    : plainAt(deployedFile, ...path);
}

/** Why the object cannot be renamed at all, or null if it can. */
export function renameBlockedBy(files: Files, path: Path): string | null {
  const running = runningObject(files, path);
  if (running === null) return null;
  const kind = kindAt(path);
  if (kind === "pair")
    return "A running pair cannot be renamed. Its nodes would get new keys one at a time, lose contact and fence each other.";
  if (kind === "cluster" && running["protected"] === true)
    return "This cluster is protected, and a rename removes it under its old name. Deploy it without protection first.";
  if (plainAt(files.file, ...path.slice(0, 2), "keepSettings") === true)
    return "It cannot be renamed: its Pacemaker settings that the fleet file has no field for, such as passwords, would be lost (keepSettings).";
  return null;
}

/** The plan would change the object that has this name now into the renamed one, instead of stopping it first. */
export function renameConflict(files: Files, path: Path, name: string): string | null {
  const isInUse = deployedAt(files.deployedFile, [...path.slice(0, -1), name]) !== undefined;
  return isInUse && deployedAt(files.deployedFile, path) !== undefined
    ? `Another ${kindAt(path)} is still deployed as ${name}. Apply your draft first.`
    : null;
}

export function renameEffects(files: Files, path: Path, name: string): Effect[] {
  const old = path.at(-1) ?? "";
  const users = referencesTo(files.file, path, name).map((reference) => reference.path.at(-2) ?? "");
  const references =
    users.length === 0 ? [] : [harmless(`The references in ${formatList([...new Set(users)])} are updated.`)];
  if (runningObject(files, path) === null)
    return [
      harmless(`Nothing is deployed as ${old}, so this adds no interruption to your draft.`),
      ...references,
    ];
  const history = disruptive(
    `Its history and availability start again. Those of ${old} are no longer shown.`,
  );
  const removal = harmless(`The plan shows this as the removal of ${old}, and asks you to confirm it.`);
  switch (kindAt(path)) {
    case "port rule":
      return [
        harmless("Its ports stay served."),
        disruptive("Hosts on which you have drained or disabled this rule serve it again."),
        history,
        ...references,
      ];
    case "worker":
      return [
        disruptive("The worker stops, and starts under its new name, on any host."),
        history,
        removal,
        ...references,
      ];
    case "group":
      return [
        disruptive(
          "Clients are interrupted: the group stops, and starts under its new name, on either node.",
        ),
        ...restartEffects(files.file, path),
        ...backupEffects(files.file, path),
        history,
        removal,
        ...references,
      ];
    case "resource":
      return [
        disruptive(`${old} stops and starts under its new name, and so do the resources that depend on it.`),
        ...restartEffects(files.file, path),
        removal,
        ...references,
      ];
    default:
      return [
        disruptive(
          "Clients are briefly interrupted: the hosts rejoin one at a time, and clients can move to other hosts and lose their connections.",
        ),
        history,
        disruptive(`Roles, secrets and maintenance windows that are limited to ${old} do not follow it.`),
        removal,
        ...references,
      ];
  }
}

function backupEffects(file: PlainMap, path: Path): Effect[] {
  const backup = mapAt(file, ...path, "backup");
  if (!backup["machine"] || backup["stanza"]) return [];
  const stanza = stanzaOf(path[1] ?? "", { name: path[3] ?? "" });
  return [
    disruptive(
      `Its backups start again. To keep using the present ones, first set their stanza to ${stanza}.`,
    ),
  ];
}

function restartEffects(file: PlainMap, path: Path): Effect[] {
  const group = path[3] ?? "";
  const followers = entriesAt(file, ...path.slice(0, 3))
    .filter(([, other]) => ["dependsOn", "runsWith"].some((field) => listAt(other, field).includes(group)))
    .map(([other]) => other);
  const isReplicated = entriesAt(file, ...path.slice(0, 4), "resources").some(
    ([, resource]) => textAt(resource, "type") === "replicatedPostgresql",
  );
  return [
    ...(followers.length === 0 ? [] : [disruptive(`This can also interrupt ${formatList(followers)}.`)]),
    disruptive("If you have taken it offline, it comes online again."),
    isReplicated
      ? disruptive(
          "The database keeps its directory and its commits. If the replica becomes the primary, unlogged tables are emptied, as in a move.",
        )
      : harmless("Disks and data directories stay as they are."),
  ];
}
