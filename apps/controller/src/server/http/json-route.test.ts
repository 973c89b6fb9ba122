/** The JSON API of a real controller: its description, its guards, and the examples in docs/reference/api.md. */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { text as readText } from "node:stream/consumers";
import { operations } from "@bulkhead/api";
import type { PairOperation } from "@bulkhead/core/mscs";
import { samplePairStatus, sampleView } from "@bulkhead/core/mscs/testing/sample";
import { Validator } from "@seriousme/openapi-schema-validator";
import { Ajv2020 } from "ajv/dist/2020.js";
import { beforeAll, describe, expect, it } from "vitest";
import { productDir } from "../../base/paths.ts";
import { fleetYaml } from "../../testing/fleet-file.ts";
import { ruleView, wlbsStatus } from "../../testing/statuses.ts";
import { startStory } from "../../testing/story.ts";
import { useTimeTravel } from "../../testing/time-travel.ts";

const story = startStory();
const travel = useTimeTravel();
const ajv = new Ajv2020({ strict: false, inlineRefs: false, code: { optimize: false } });
let description: { paths: Record<string, Record<string, { description: string }>> };

beforeAll(async () => {
  await story.deployAll();
  description = (await (await fetch(urlOf("openapi.json"))).json()) as typeof description;
  ajv.addSchema({ ...description, $id: "api" });
});

const urlOf = (path: string) => `${story.rig.controller.url}/api/v1/${path}`;

interface Request {
  /** A string is sent as it is. */
  body?: unknown;
  method?: string;
  headers?: Record<string, string>;
  token?: string;
}

/** Also checks the response against the description. */
async function call(path: string, { body, method, headers, token = story.rig.token }: Request = {}) {
  const response = await fetch(urlOf(path), {
    method: method ?? (body === undefined ? "GET" : "POST"),
    headers: { authorization: `Bearer ${token}`, "content-type": "application/json", ...headers },
    ...(body !== undefined && { body: typeof body === "string" ? body : JSON.stringify(body) }),
  });
  expect(response.headers.get("content-type")).toContain("application/json");
  const json = JSON.parse(await response.text());
  const key = `/${path.split("?")[0]}`;
  const [described] = Object.keys(description.paths[key] ?? {});
  const schema = response.ok
    ? `paths/${key.replaceAll("/", "~1")}/${described}/responses/200/content/application~1json/schema`
    : "components/schemas/ApiError";
  expect(ajv.validate(`api#/${schema}`, json) || ajv.errorsText(), path).toBe(true);
  return { status: response.status, json, headers: response.headers };
}

async function tokenOf(grant: object): Promise<string> {
  return (await call("tokens/create", { body: { name: "ci", ...grant } })).json.token;
}

const drain = { cluster: "web", host: "web-2", verb: "drainstop" };

describe("the description", () => {
  it("is valid OpenAPI 3.1", async () => {
    const validator = new Validator();
    expect(await validator.validate(structuredClone(description))).toEqual({ valid: true });
    expect(validator.version).toBe("3.1");
  });

  it("has every query and mutation, with its comment and roles", () => {
    const hint = "npm start and npm test rebuild the description";
    expect(Object.keys(description.paths).sort(), hint).toEqual(operations.map(({ path }) => path).sort());
    expect(description.paths["/wlbs/command"]?.["post"]?.description).toMatch(
      /^Sends a host .*Roles: operator, admin\.$/s,
    );
  });

  it("matches real responses, and rejects wrong ones", async () => {
    const [{ id, planId }] = (await call("deployments/list?limit=1")).json;
    const paths = [
      ..."fleet/snapshot nodes/list intent/current jobs/list incidents/list audit/list session/me".split(" "),
      ..."tokens/list people/list secrets/list controllers/list history/availability".split(" "),
      "wlbs/ask?cluster=web&host=2",
      "wlbs/tables?cluster=web",
      "mscs/history?cluster=data",
      `deployments/get?id=${id}`,
      `plans/get?id=${planId}&brief=false`,
    ];
    for (const path of paths) expect((await call(path)).status, path).toBe(200);
    const { json: fleet } = await call("fleet/snapshot");
    fleet.wlbs[0].hosts[0].status.state = "fine";
    expect(ajv.validate("api#/components/schemas/FleetSnapshot", fleet)).toBe(false);
  });
});

describe("bad input", () => {
  const form = { "content-type": "application/x-www-form-urlencoded" };
  const pause = { verb: "pause", object: { kind: "node", name: "db-1" }, mdoe: "drain" };

  it.each<[string, Request, number, string]>([
    ["wlbs/command", { body: '{"cluster": web}' }, 400, "The body is not valid JSON"],
    ["wlbs/command", { body: [drain] }, 400, "must be a JSON object"],
    ["wlbs/command", { body: "null" }, 400, "must be a JSON object"],
    ["wlbs/command", { body: "" }, 400, "cluster: "],
    ["wlbs/command", { body: { cluster: "web", verb: "start", hots: "web-2" } }, 400, "Did you mean host?"],
    ["wlbs/command", { body: '{"cluster":"web","verb":"start","__proto__":{}}' }, 400, "Unknown field"],
    ["wlbs/command?host=web-2", { body: { cluster: "web", verb: "start" } }, 400, "not in the URL"],
    ["mscs/command", { body: { cluster: "data", order: pause } }, 400, "Unknown field order.mdoe"],
    ["nodes/update", { body: { names: Array(6_000).fill("a") } }, 400, "more than 5000 values"],
    ["nodes/list?cluster=web", {}, 400, "Unknown field cluster. Valid fields: none."],
    ["jobs/list?limit=many", {}, 400, "limit: "],
    ["jobs/list?limit=1&limit=2", {}, 400, "more than once"],
    ["wlbs/command", { body: drain, token: "bh_wrong" }, 401, "send a valid API token"],
    ["wlbs/command", { body: "{", headers: { authorization: "" } }, 401, "send a valid API token"],
    ["wlbs/command", { body: drain, headers: { origin: "https://other.example" } }, 403, "other sites"],
    ["wlbs/comand", { body: drain }, 404, "Did you mean /api/v1/wlbs/command?"],
    ["wlbs/%63ommand", { body: drain }, 404, "There is nothing at"],
    ["fleet/live", {}, 404, "There is nothing at"],
    ["wlbs/command", { body: { ...drain, host: "web-9" } }, 404, "Its hosts are web-1, web-2, web-3."],
    ["wlbs/waitForDrain?cluster=web&host=web-9", {}, 404, "Its hosts are web-1, web-2, web-3."],
    ["wlbs/waitForDrain?cluster=web&target=all:81", {}, 404, "Port rule all:81 in web was not found"],
    ["wlbs/command?cluster=web&verb=start", {}, 405, "Use POST"],
    ["nodes/list", { method: "DELETE" }, 405, "Use GET or POST"],
    ["plans/create", { body: { yaml: "#".repeat(3_200_000) } }, 413, "at most 1 MB"],
    ["wlbs/command", { body: drain, headers: form }, 415, "Content-Type: application/json"],
    ["wlbs/command", { body: drain, headers: { "content-type": "text/plain" } }, 415, "application/json"],
  ])("%# %s is refused and reaches no host", async (...[path, request, status, message]) => {
    const sent = () => story.agent("web-2").commands.length;
    const before = sent();
    expect(await call(path, request)).toMatchObject({
      status,
      json: { message: expect.stringContaining(message) },
    });
    expect(sent()).toBe(before);
  });

  it("keeps the fields of refusals and of invalid values", async () => {
    const all = { cluster: "web", verb: "stop" };
    const { refusals } = await story.rig.mutate("wlbs.command", all);
    expect(refusals).toMatchObject([{ rule: "B-confirm" }]);
    expect(await call("wlbs/command", { body: all })).toMatchObject({ status: 409, json: { refusals } });
    expect((await call("wlbs/command", { body: { ...all, verb: "drain", target: "x" } })).status).toBe(422);
    const { json } = await call("wlbs/command", { body: { ...all, deadlineS: "60" } });
    expect(json.issues).toEqual([{ path: "deadlineS", message: expect.any(String) }]);
  });
});

describe("roles", () => {
  it("are enforced and audited", async () => {
    const token = await tokenOf({ name: "dashboard", role: "viewer" });
    expect((await call("nodes/list", { token })).status).toBe(200);
    expect(await call("wlbs/command", { body: drain, token })).toMatchObject({
      status: 403,
      json: { refusals: [{ rule: "B-role" }] },
    });
    expect((await story.auditOf("access.refuse"))[0]).toMatchObject({
      actor: { name: "dashboard" },
      object: { name: "wlbs.command" },
    });
  });

  it("stay limited to their clusters", async () => {
    const token = await tokenOf({ role: "operator", clusters: ["data"] });
    expect((await call("fleet/snapshot", { token })).json.wlbs).toEqual([]);
    expect((await call("fleet/snapshot?brief=true", { token })).json.services).toMatchObject([
      { cluster: "data" },
    ]);
    expect((await call("wlbs/command", { body: drain, token })).status).toBe(403);
    expect((await call("wlbs/waitForDrain?cluster=web", { token })).status).toBe(403);
  });
});

it("doesn't report a drain as finished while a host serves, has connections or is silent", async () => {
  const rules = [ruleView({ state: "draining", ownedCount: 0, openConnections: 2 })];
  story.agent("web-2").status = wlbsStatus({ hostId: 2, state: "draining", openConnections: 2, rules });
  await story.agent("web-3").disconnect();
  const stateOf = async (query: string): Promise<string> =>
    (await call(`wlbs/waitForDrain?cluster=web&timeoutS=5&${query}`)).json.state;
  const reportedState = async (query: string): Promise<string> => {
    const state = await stateOf(query);
    return state === "unknown" ? await reportedState(query) : state;
  };
  const results = await Promise.all([
    ...["host=web-1", "host=web-2", "host=2&target=all:80"].map(reportedState),
    stateOf("host=web-3"),
    call("mscs/waitForOperation?cluster=data&id=none&timeoutS=5"),
  ]);
  expect(results).toMatchObject(["serving", "draining", "draining", "unknown", { status: 404 }]);
  story.agent("web-3").connect();
  story.reportHealthy();
});

const hasTools = ["curl", "jq"].every((tool) => spawnSync(tool, ["--version"]).status === 0);

describe.skipIf(!hasTools)("the examples in docs/reference/api.md", () => {
  const page = readFileSync(join(productDir, "docs/reference/api.md"), "utf8");
  const blocks = [...page.matchAll(/```bash\n(.*?)```/gs)].map(([, block = ""]) => block);
  const [status = "", functions = "", drainHost = "", drainNode = "", plan = "", apply = ""] = blocks;

  async function run(script: string, yaml = "") {
    const { dataDir, controller, token } = story.rig;
    writeFileSync(join(dataDir, "fleet.yaml"), yaml);
    const env = { PATH: process.env["PATH"], BULKHEAD_URL: controller.url, BULKHEAD_TOKEN: token };
    const child = spawn("bash", ["--norc", "-c", functions + script], { cwd: dataDir, env });
    const [out, err] = await Promise.all([
      readText(child.stdout),
      readText(child.stderr),
      once(child, "close"),
    ]);
    return { code: child.exitCode, out, err };
  }

  it("are all run here", () => expect(blocks).toHaveLength(6));

  it("show the status", async () => {
    expect((await run(status)).out).toMatch(/^web\/http \w+$/m);
  });

  it("plan and apply, and fail the job for a refused plan or deployment", async () => {
    const yaml = fleetYaml().replace("affinity: none", "affinity: single");
    expect(await run(plan + apply, yaml)).toMatchObject({
      code: 0,
      out: expect.stringContaining("is done."),
    });
    expect((await call("intent/current")).json.yaml).not.toContain("affinity: none");
    expect(await run(plan + apply, fleetYaml({ vip: "10.77.0.50" }))).toMatchObject({
      code: 1,
      out: expect.stringContaining("10.77.0.50"),
    });
    const refusal = { rule: "R1", severity: "error" as const, objects: [], reason: "Test.", cure: "Retry." };
    story.agent("web-1").refuseWith = { ...refusal, message: "web-1 refuses" };
    story.agent("web-2").refuseWith = story.agent("web-3").refuseWith = story.agent("web-1").refuseWith;
    expect(await run(plan + apply, fleetYaml())).toMatchObject({
      code: 1,
      err: expect.stringContaining("web-1 refuses"),
    });
  });

  it("apply no removal without a confirmation", async () => {
    const before = (await call("intent/current")).json.yaml;
    expect(await run(plan + apply, "version: 1\n")).toMatchObject({
      code: 1,
      err: expect.stringMatching(/The plan removes .*web.*B-confirm|B-confirm.*The plan removes .*web/s),
    });
    expect((await call("intent/current")).json.yaml).toBe(before);
  });

  it("drain a host", async () => {
    const agent = story.agent("web-2");
    agent.answer = () => {
      agent.status = wlbsStatus({ hostId: 2, state: "stopped" });
      return { code: "ok", message: "draining" };
    };
    expect(await run(drainHost)).toEqual({
      code: 0,
      out: "draining\nweb-2 has no connections left.\n",
      err: "",
    });
    expect((await story.auditOf("wlbs.drainstop"))[0]).toMatchObject({ object: { name: "web-2" } });
  });

  it.each([
    ["done", 0],
    ["failed", 1],
  ] as const)("drain a node of a pair: %s", async (state, code) => {
    for (const agent of [story.agent("db-1"), story.agent("db-2")])
      agent.answer = ({ args: { id = "", order = "", by = "" } }) => {
        const times = { startedAt: Date.now(), deadlineAt: Date.now() + 60_000, endedAt: null };
        const started: PairOperation = {
          id,
          by,
          order: JSON.parse(order),
          steps: [],
          message: "",
          ...times,
          state: "running",
        };
        const acts = [{ ...started, state, endedAt: Date.now() }];
        agent.status = { service: "mscs", mscs: { ...samplePairStatus(agent.name, sampleView()), acts } };
        return { code: "ok", message: "started", data: started };
      };
    const { code: exitCode, out, err } = await run(drainNode);
    expect(exitCode, err).toBe(code);
    expect(out + err).toContain(code === 0 ? "db-1 runs no groups." : '"state":"failed"');
  });
});

it("counts attempts to use a link together with /trpc", async () => {
  const attempt = async (index: number) =>
    (index % 2 ? await call("setup/complete", { body: {} }) : await story.rig.mutate("setup.complete", {}))
      .status;
  await Promise.all(Array.from({ length: 60 }, (_, index) => attempt(index)));
  expect(await attempt(1)).toBe(429);
});

it("refuses an expired token", async () => {
  const token = await tokenOf({ days: 1 });
  expect((await call("session/me", { token })).status).toBe(200);
  travel(25 * 60);
  const { status, headers } = await call("session/me", { token });
  expect([status, headers.get("www-authenticate")]).toEqual([401, "Bearer"]);
});
