/** A role leaves alone the software that a machine already uses. */
import { distributionOf } from "@bulkhead/core/fleet";
import { expect, it } from "vitest";
import { preparationFor } from "./preparation.ts";

it.each([
  [{ isMember: false, hasPostgresql: false }, ["pacemaker", "postgresql"]],
  [{ isMember: false, hasPostgresql: true }, ["pacemaker"]],
  [{ isMember: true, hasPostgresql: false }, ["postgresql"]],
  [{ isMember: true, hasPostgresql: true }, []],
])("on a machine with %j, the role postgresql installs %j", (machine, expected) => {
  const [install] = preparationFor("postgresql", {
    distribution: distributionOf("ID=debian"),
    firewall: null,
    controllerPort: null,
    ...machine,
  });
  expect(["pacemaker", "postgresql"].filter((name) => install?.script.includes(name))).toEqual(expected);
});
