/** Which hosts count as having missed a release. */
import { expect, test } from "vitest";
import { type ClusterVersions, hostsBehind, type VersionedHost } from "./behind-hosts.ts";

type Host = Partial<VersionedHost>;

const on = (version: string, unfinished: string | null = null): Host => ({
  installed: { cluster: "web", version, unfinished },
});
const down = { isMember: false, isReporting: false };
const atRest = { current: "2", release: null };
const rolling = { current: "2", release: { version: "3", isUndoing: false } };
const undoing = { current: "2", release: { version: "3", isUndoing: true } };

test.each<[string, ClusterVersions, Host[], number[]]>([
  ["no release yet", { current: null, release: null }, [on("1"), {}], []],
  ["an old or half-installed version", atRest, [on("2"), on("1"), on("2", "3")], [2, 3]],
  ["a skipped host, but not a new one", atRest, [on("2"), down, { isListed: false }], [2]],
  ["either version during a release", rolling, [on("3"), on("2"), on("1")], [3]],
  [
    "an absent host once all members have the release",
    rolling,
    [on("3"), on("3"), { ...on("2"), ...down }],
    [3],
  ],
  ["also in a first release", { ...rolling, current: null }, [on("3"), down], [2]],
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
      hosts.map((host, index) => ({ hostId: index + 1, ...usual, ...host })),
      versions,
    ),
  ).toEqual(expected);
});
