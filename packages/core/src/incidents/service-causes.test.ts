import { expect, it } from "vitest";
import {
  byRootCause,
  createProblem,
  type Problem,
  type ProblemCode,
  serviceKey,
  withRootCauses,
} from "../problems/index.ts";
import type { Service } from "../services/index.ts";
import { unitFix } from "../services/index.ts";
import { withServiceCauses } from "./service-causes.ts";

const nodes = [{ node: "db-1", health: "works", share: 1 }];
const sql = {
  id: "data/sql",
  tier: "mscs",
  cluster: "data",
  name: "sql",
  cause: "stalled",
  nodes,
} as Service;
const http = { id: "web/http", tier: "wlbs", cluster: "web", name: "http", rootCause: sql.id } as Service;

const stateOf = (service: Service, code: ProblemCode): Problem =>
  createProblem(
    code,
    { kind: service.tier, name: service.cluster },
    { key: serviceKey(service, false), subject: { kind: "rule", name: service.name }, message: "" },
  );
const roots = (problems: Problem[]): string[] =>
  byRootCause(withServiceCauses(withRootCauses(problems), [sql, http])).map(({ root }) => root.key);

it("follows an outage across the wall to the full disk of the database's owner", () => {
  const outages = [stateOf(http, "service-dependency"), stateOf(sql, "service-down")];
  const disk = (node: string) =>
    createProblem<ProblemCode>(
      "disk-nearly-full",
      { kind: "mscs", name: "data" },
      { key: "disk", message: "", severity: "error", nodes: [node] },
    );
  const both = [serviceKey(sql, false), "disk"];
  expect(roots([...outages, disk("db-1")])).toEqual(["disk"]);
  expect(roots([...outages, disk("db-2")])).toEqual(both);
  expect(roots([...outages, { ...disk("db-1"), isPlanned: true }])).toEqual(both);
});

it("joins only the problems that one restart repairs", () => {
  const failing = (key: string, unit: string, host: string) =>
    createProblem<ProblemCode>(
      "probe-fails",
      { kind: "wlbs", name: "web" },
      { key, message: "", ...unitFix("web", unit, [host]) },
    );
  const problems = [
    failing("a", "nginx", "web-1"),
    failing("b", "nginx", "web-1"),
    failing("c", "nginx", "web-2"),
    failing("d", "vsftpd", "web-1"),
  ];
  expect(roots(problems)).toEqual(["a", "c", "d"]);
});

it("joins port rules without a unit if they fail on the same host", () => {
  const failing = (key: string, host: string) => ({
    ...stateOf(http, "probe-fails"),
    key,
    subject: null,
    nodes: [host],
  });
  const [a, b] = [failing("a", "web-1"), failing("b", "web-1")];
  expect(roots([a, b, failing("c", "web-2")])).toEqual(["a", "c"]);
  expect(roots([{ ...a, isPlanned: true }, b])).toEqual(["b"]);
});
