/** Which hosts count as having missed a release. */
import { expect, test } from "vitest";
import { type ClusterVersions, hostsBehind, type VersionedHost } from "./behind-hosts.ts";

type Host = Partial<VersionedHost>;

const on = (version: string, unfinished: string | null = null): Host => ({
  installed: { cluster: "web", version, unfinished },
});
const down = { isMember: false, isReporting: false };
const skipped = { ...on("2"), isSkipped: true };
const atRest = { current: "2", release: null };
const rolling = { current: "2", release: { version: "3", isUndoing: false } };
const undoing = { current: "2", release: { version: "3", isUndoing: true } };

test.each<[string, ClusterVersions, Host[], number[]]>([
  ["no release yet", { current: null, release: null }, [on("1"), {}], []],
  ["an old or half-installed version", atRest, [on("2"), on("1"), on("2", "3")], [2, 3]],
  ["a skipped host, but not a new one", atRest, [on("2"), down, { isListed: false }], [2]],
  ["either version during a release", rolling, [on("3"), on("2"), on("1")], [3]],
  ["an absent host once the release has skipped it", rolling, [on("3"), { ...skipped, ...down }], [2]],
  ["also if it returns before the release ends", rolling, [on("3"), skipped], [2]],
  ["also if it serves without reporting", rolling, [on("3"), { ...skipped, isReporting: false }], [2]],
  ["also in a first release", { ...rolling, current: null }, [on("3"), { ...down, isSkipped: true }], [2]],
  ["but not if it has the version", rolling, [on("2"), { ...skipped, ...on("3") }], []],
  ["nor in an undo", undoing, [on("3"), { ...skipped, isReporting: false, isMarked: true }], []],
  ["either version during an undo", undoing, [on("3"), { ...on("2"), isMember: false }], []],
  [
    "a silent member stays as it is",
    atRest,
    [
      { ...on("1"), isReporting: false },
      { isReporting: false, isMarked: true },
    ],
    [2],
  ],
])("%s", (_, ...[versions, hosts, expected]) => {
  const usual = { installed: undefined, isListed: true, isReporting: true, isMember: true, isMarked: false };
  expect(
    hostsBehind(
      hosts.map((host, index) => ({ hostId: index + 1, isSkipped: false, ...usual, ...host })),
      versions,
    ),
  ).toEqual(expected);
});
