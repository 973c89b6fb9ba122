import { expect, it } from "vitest";
import { labPrograms, packagesOf } from "./programs.ts";

const agentsOn = (osRelease: string) =>
  packagesOf(labPrograms(osRelease)).filter((name) => name.startsWith("resource-agents"));

it.each(['ID=ubuntu\nID_LIKE=debian\nVERSION_ID="24.04"', 'ID=linuxmint\nID_LIKE="ubuntu debian"'])(
  "asks only for the resource agents that Ubuntu has: %j",
  (osRelease) => expect(agentsOn(osRelease)).toEqual(["resource-agents-base", "resource-agents-extra"]),
);

it("names Debian's packages on Debian, and on systems without apt", () => {
  const debian = 'ID=debian\nVERSION_ID="12"';
  expect(agentsOn(debian)).toEqual(["resource-agents"]);
  for (const other of ["ID=fedora", ""]) expect(labPrograms(other)).toEqual(labPrograms(debian));
});
