/** Checks whether this node can start the groups of a policy and fence its peer. Read-only. */

import { withPostgresPrograms } from "@bulkhead/agent-postgresql/programs";
import { forAllDistributions, installCommand } from "@bulkhead/core/fleet";
import {
  fenceDevicesOf,
  type MissingPrerequisite,
  type MscsGroup,
  type MscsPolicy,
  type MscsResource,
  type Readiness,
  type ServiceFact,
  watchdogOf,
  withDependencies,
} from "@bulkhead/core/mscs";
import { type Execute, execute } from "@bulkhead/runtime";
import { isSoftdog } from "../../watchdog/device.ts";
import { firstOutputLine, thisMachine, versionOf } from "../machine.ts";
import { missingPrerequisites } from "./catalog.ts";
import { type Prerequisites, prerequisitesOf } from "./resource-needs.ts";
import { type Survey, survey } from "./survey.ts";

interface Subject {
  group: MscsGroup;
  resource: MscsResource;
  needs: Prerequisites;
}

export async function readinessOf(given: MscsPolicy, run: Execute = execute): Promise<Readiness> {
  const policy = await withPostgresPrograms(given).catch(() => given);
  const subjects = await Promise.all(
    policy.groups.flatMap((group) =>
      group.resources.map(async (resource) =>
        localPrerequisites({ group, resource, needs: await prerequisitesOf(resource, run) }),
      ),
    ),
  );
  const disks = policy.groups.flatMap(disksOf);
  const secrets = secretFiles(policy);
  const watchdog = watchdogOf(policy);
  const paths = [
    ...secrets,
    ...disks.flatMap(({ mount }) => [mount, `${mount}/..`]),
    ...subjects.flatMap(({ needs: { programs = [], files = [], mentions = [], data = [] } }) =>
      [programs, files, mentions, data].flat(),
    ),
  ];
  const found = await survey(
    run,
    [...new Set(paths.filter((path) => path.startsWith("/")))],
    disks.map(({ fs }) => fs),
  );
  const results = await Promise.all(subjects.map((subject) => examine(subject, found, run)));
  return {
    lacks: [
      ...(await missingPrerequisites(policy, run)),
      ...secrets
        .filter((path) => !found.paths.has(path))
        .map((path) => ({
          group: null,
          text: `Fencing needs ${path}, which is missing on this node`,
          fix: copyFix,
        })),
      ...results.flatMap(({ lacks }) => lacks),
    ],
    services: results.flatMap(({ services }) => services),
    mentions: results.flatMap(({ mentions }) => mentions),
    ...(await missingNft(policy)),
    ...(watchdog !== null && (await isSoftdog(watchdog.device)) ? { hasSoftdog: true } : {}),
  };
}

async function missingNft({ engine, groups }: MscsPolicy): Promise<Pick<Readiness, "nftFix">> {
  const hasAddress = groups.some(({ resources }) => resources.some(({ type }) => type === "ipAddress"));
  if (engine === "adopted" || !hasAddress || (await thisMachine.missing(["nft"])).length === 0) return {};
  return { nftFix: `Run: ${installCommand(thisMachine.distribution, [forAllDistributions("nftables")])}` };
}

const copyFix = "Add it on both nodes, or correct the fleet file";

function disksOf({ resources }: MscsGroup): Extract<MscsResource, { type: "filesystem" }>[] {
  return resources.filter((resource) => resource.type === "filesystem");
}

function isInside(path: string, directory: string): boolean {
  return `${path}/`.startsWith(directory.replace(/\/*$/, "/"));
}

/**
 * Excludes paths that exist only while the group runs here: files on its disks, and anything that a
 * dependency may provide.
 */
function localPrerequisites(subject: Subject): Subject {
  const { group, resource, needs } = subject;
  const below = withDependencies(group, resource.name).filter((name) => name !== resource.name);
  const isProvided = group.resources.some(
    ({ name, type }) => below.includes(name) && ["ocf", "genericScript", "genericService"].includes(type),
  );
  const local = (paths: string[] = []): string[] =>
    isProvided ? [] : paths.filter((path) => !disksOf(group).some(({ mount }) => isInside(path, mount)));
  return {
    ...subject,
    needs: {
      ...needs,
      programs: local(needs.programs),
      files: local(needs.files),
      mentions: local(needs.mentions),
    },
  };
}

/** Password scripts and keys of the fence devices. */
function secretFiles({ fencing }: MscsPolicy): string[] {
  const sets = fenceDevicesOf(fencing).flatMap(({ parameters, nodes }) => [
    parameters,
    ...Object.values(nodes),
  ]);
  const paths = sets
    .flatMap(Object.entries<string>)
    .flatMap(([name, value]) =>
      /^(passw(or)?d_script|identity_file)$/.test(name) && value.startsWith("/") ? value.split(" ", 1) : [],
    );
  return [...new Set(paths)];
}

async function examine(subject: Subject, found: Survey, run: Execute): Promise<Readiness> {
  const { group, resource, needs } = subject;
  const { user = "root", mentions = [] } = needs;
  const account = user === "root" ? null : await accountOf(run, user);
  const faults = [...(await fileFaults(needs, found)), ...diskFaults(resource, found)];
  // If the resource has a `user` field, the preflight check already reports a missing user.
  if (user !== "root" && account === null && !("user" in resource))
    faults.push({
      text: `runs as user ${user}, which does not exist on this node`,
      fix: "Create it with the same UID and GID on both nodes",
    });
  const ids = { group: group.name, resource: resource.name };
  const isShared = account !== null && disksOf(group).length > 0;
  return {
    lacks: faults.map(({ text, fix }) => ({
      group: group.name,
      text: `Resource ${resource.name} of group ${group.name} ${text}`,
      fix,
    })),
    services: isShared
      ? [
          {
            ...ids,
            user,
            ...account,
            version: await serverVersion(resource, run),
            data: dataOf(subject, found),
          },
        ]
      : [],
    mentions: mentions.map((path) => ({ ...ids, path, isPresent: found.paths.has(path) })),
  };
}

type Fault = Pick<MissingPrerequisite, "text" | "fix">;

async function fileFaults(
  { programs = [], files = [], unitFault }: Prerequisites,
  { paths }: Survey,
): Promise<Fault[]> {
  const [program] = [
    ...programs.filter((path) => path.startsWith("/") && paths.get(path)?.isExecutable !== true),
    ...(await thisMachine.missing(programs.filter((path) => !path.startsWith("/")))),
  ];
  return [
    ...(unitFault === undefined ? [] : [unitFault]),
    ...(program === undefined
      ? []
      : [
          {
            text: `runs ${program}, which is not an executable file on this node`,
            fix: "Install it on both nodes",
          },
        ]),
    ...files
      .filter((path) => !paths.has(path))
      .map((path) => ({
        text: `needs ${path.replace("/sys/class/net/", "the interface ")}, which is missing on this node`,
        fix: copyFix,
      })),
  ];
}

function diskFaults(resource: MscsResource, { paths, unsupported }: Survey): Fault[] {
  if (resource.type !== "filesystem") return [];
  const { fs, mount } = resource;
  if (unsupported.includes(fs))
    return [
      {
        text: `needs ${fs}, which the running kernel does not support`,
        fix: "Install its kernel module, or boot a kernel that has the module",
      },
    ];
  return paths.get(mount)?.isDirectory === false
    ? [
        {
          text: `is mounted on ${mount}, which is not a directory on this node`,
          fix: "Move or rename that file",
        },
      ]
    : [];
}

async function accountOf(run: Execute, user: string): Promise<{ uid: number; gid: number } | null> {
  const [, , uid, gid] = (await firstOutputLine(run, "getent", ["passwd", "--", user])).split(":");
  return uid === undefined ? null : { uid: Number(uid), gid: Number(gid) };
}

async function serverVersion(resource: MscsResource, run: Execute): Promise<string | null> {
  if (resource.type !== "postgresql") return null;
  // Before version 10, a major version had two numbers.
  return /^(9\.\d+|\d+)/.exec(await versionOf(run, `${resource.binDir ?? "/usr/bin"}/pg_ctl`))?.[0] ?? null;
}

/**
 * Returns null unless the disk is mounted on this node, because files under an unused mount point are not the
 * real data.
 */
function dataOf({ group, resource, needs }: Subject, { paths }: Survey): ServiceFact["data"] {
  const mounted = disksOf(group).filter(
    ({ mount }) => paths.get(mount)?.device !== paths.get(`${mount}/..`)?.device,
  );
  const { data } = needs;
  const isOnDisk = data !== undefined && disksOf(group).some(({ mount }) => isInside(data, mount));
  // If a program's data directory is unknown, use the owner of the disk's root directory instead.
  const path = isOnDisk || resource.type === "postgresql" ? data : mounted[0]?.mount;
  const fact =
    path !== undefined && mounted.some(({ mount }) => isInside(path, mount)) ? paths.get(path) : undefined;
  return path === undefined || fact === undefined
    ? null
    : { path, uid: fact.uid, version: fact.postgresVersion };
}
