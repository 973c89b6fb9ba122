import { expect, test } from "vitest";
import { render } from "../../fleet/index.ts";
import { replicatedPostgresql } from "../../mscs/resources/replicated-postgresql.ts";
import { sampleCommon } from "../../mscs/testing/sample.ts";
import { changedFleet, pairOf } from "../testing/mscs-change.ts";
import { checkReplication } from "./mscs-pair-checks.ts";

test.each([
  [{ strict: true, tlsCaFile: "/etc/ca.pem", tlsName: "sql" }, []],
  [{ strict: true, synchronous: false }, ["Resource db of group sql has strict without synchronous"]],
  [{ tlsName: "sql" }, ["Resource db of group sql has tlsName without tlsCaFile"]],
])("replicated PostgreSQL with %j", (options, messages) => {
  const { intent } = changedFleet((fleet) => {
    const { type, example } = replicatedPostgresql;
    const group = pairOf(fleet).groups.sql ?? expect.fail("sql");
    group.resources = [{ ...sampleCommon("db"), type, ...example, ...options }];
  });
  expect(
    checkReplication(intent)
      .map(render)
      .map(({ message }) => message),
  ).toEqual(messages);
});
