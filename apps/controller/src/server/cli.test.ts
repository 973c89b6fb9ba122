/** The CLI against a real controller: output and exit codes. */
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { commandLine } from "../testing/command-line.ts";
import { fleetYaml } from "../testing/fleet-file.ts";
import { memberView, ruleView, wlbsStatus } from "../testing/statuses.ts";
import { eventually, startStory } from "../testing/story.ts";
import { Visitor } from "../testing/visitor.ts";

const story = startStory();
beforeAll(() => story.deployAll(), 60_000);

const bulkhead = commandLine(story);
const wlbs = (line: string) => bulkhead(["wlbs", ...line.split(" ")]);

describe("wlbs on the command line", () => {
  it("orders hosts and rules, and ends with 1 when one does not do it", async () => {
    expect(await wlbs("enable web all:80")).toMatchObject({
      code: 0,
      out: "web-1: ok (1000), done\nweb-2: ok (1000), done\nweb-3: ok (1000), done",
    });
    story.agent("web-2").answer = () => ({ code: "suspended", message: "resume it first" });
    expect(await wlbs("start web:2")).toMatchObject({
      code: 1,
      out: "web-2: suspended (1013), resume it first",
    });
    const json = await bulkhead(["--json", "wlbs", "start", "web:web-2"]);
    expect(JSON.parse(json.out)).toMatchObject([{ node: "web-2", code: "suspended", status: 1013 }]);
    story.agent("web-2").answer = () => ({ code: "ok", message: "done" });
  });

  it("finds cluster and host whatever their capitals", async () => {
    expect(await wlbs("start Web:WEB-2")).toMatchObject({ code: 0, out: "web-2: ok (1000), done" });
    expect(await wlbs("query WEB")).toMatchObject({ code: 0, out: expect.stringMatching(/^web: /) });
  });

  it("asks for a yes before it leaves nobody to answer", async () => {
    const refused = await wlbs("drainstop web");
    expect(refused).toMatchObject({ code: 1, err: expect.stringMatching(/all 3 hosts at once.*--yes/) });
    expect((await wlbs("drainstop web --yes --deadline 5m")).code).toBe(0);
    expect(story.agent("web-3").commands.at(-1)).toMatchObject({ args: { deadlineS: "300" } });
  });

  it("waits for the end of a drain, and tells not in time from done", async () => {
    const host = story.agent("web-2");
    const drain = (openConnections: number) => ({
      since: 0,
      deadline: null,
      openConnections,
      estimateS: null,
    });
    const before = host.status;
    host.status = wlbsStatus({ hostId: 2, state: "draining", drain: drain(2) });
    const late = await wlbs("drainstop web:web-2 --wait --timeout 2s");
    expect(late).toMatchObject({
      code: 3,
      out: expect.stringContaining("web-2: 2 open\nNot drained in time."),
    });
    const without = await wlbs("drainstop web:web-2");
    expect(without).toMatchObject({ code: 0, err: expect.stringContaining("Still open: 2 on web-2.") });
    const waiting = wlbs("drainstop --wait web:web-2");
    setTimeout(() => {
      host.status = wlbsStatus({ hostId: 2, state: "stopped" });
    }, 1_500);
    expect(await waiting).toMatchObject({
      code: 0,
      out: expect.stringMatching(/done\nweb-2: .*drained\nDrained/s),
    });
    host.status = before;
  }, 30_000);

  it.each([
    ["drainstop web --deadline soon", /60s, 5m or 2h/],
    ["disable web", /missing required argument 'target'/],
    ["disable web www", /does not identify a port rule.*VIP:PORT/],
    ["start web:", /CLUSTER:HOST/],
    ["filter web --from a --to b", /ADDRESS:PORT/],
    ["filter web --from 192.0.2.1:1 --to 10.77.0.100:80 --protocol sctp", /Allowed choices are tcp, udp/],
    ["ip2mac web", /not an IP address/],
    ["explode web", /unknown command/],
  ])("%s is wrong usage: exit code 2 and the cure", async (line, cure) => {
    expect(await wlbs(line)).toMatchObject({ code: 2, err: expect.stringMatching(cure) });
  });

  it("names what exists when something does not", async () => {
    expect(await wlbs("query shop")).toMatchObject({ code: 1, err: expect.stringContaining("Known: web") });
    expect(await wlbs("stop shop:1")).toMatchObject({
      code: 1,
      err: expect.stringContaining("Deployed clusters: web"),
    });
    expect(await wlbs("stop web:web2")).toMatchObject({
      code: 1,
      err: expect.stringMatching(/\nDid you mean web:web-2\?$/),
    });
  });

  it("tells state, history, heartbeats and findings", async () => {
    const members = [1, 2].map((id) => memberView(id));
    story.agent("web-1").status = wlbsStatus({
      isDefaultHost: true,
      members,
      tables: ["1x2048,2x1024,3x1024"],
      rules: [ruleView({ health: "failing", healthText: "connection refused" })],
      history: [
        {
          epoch: "3.1",
          cause: "member-lost",
          text: "web-3 was lost",
          initiator: 3,
          startedAt: 1_000_000,
          endedAt: 1_002_500,
          members: [1, 2],
        },
      ],
      findings: [
        {
          kind: "partial-mesh",
          severity: "error",
          text: "web-1 does not hear web-3.",
          cure: "Check the cable.",
          evidence: ["web-2 acknowledges web-3"],
          since: 1_000_000,
        },
      ],
    });
    await eventually(async () => expect((await story.snapshot()).wlbs[0]?.findings).toHaveLength(1));
    const query = await wlbs("query web");
    expect(query.code).toBe(0);
    expect(query.out).toMatch(
      /^web: converged, multicast, virtual IP 10\.77\.0\.100, epoch 3\.1\nstate: \w+ for /,
    );
    expect(query.out).toContain("web-1 50.0 %, web-2 25.0 %, web-3 25.0 %");
    expect(query.out).toContain("failing on web-1 (connection refused)");
    expect((await wlbs("history web")).out).toMatch(
      /1970-01-01T00:16:40\.000Z +2\.5 s +member-lost +web-3 +3\.1/,
    );
    const findings = await wlbs("findings web");
    expect(findings).toMatchObject({ code: 1, out: expect.stringContaining("How to fix: Check the cable.") });
    expect(findings.out).toContain("Evidence:   web-1: web-2 acknowledges web-3");
    const heartbeats = await wlbs("heartbeats web");
    expect(heartbeats).toMatchObject({ code: 1, out: expect.stringMatching(/^1 web-1 .*UNHEARD/m) });
    story.reportHealthy();
    await eventually(async () => expect((await wlbs("findings web")).code).toBe(0));
  });

  it("passes on what the hosts say", async () => {
    story.agent("web-1").answer = ({ verb }) => ({ code: "ok", message: `${verb} of host 1` });
    expect(await wlbs("display web:1")).toMatchObject({ code: 0, out: "wlbs.display of host 1" });
    expect((await wlbs("params web")).out).toContain(
      "== web-1 ==\nwlbs.params of host 1\n\n== web-2 ==\ndone",
    );
    expect((await wlbs("ip2mac 10.77.0.100")).out).toContain("03:bf:0a:4d:00:64");
    story.agent("web-1").answer = () => ({ code: "ok", message: "done" });
  });

  it("asks all hosts about a packet", async () => {
    const verdict = { acceptsOpenConnections: false, rule: "http", bucket: 1, owner: 1, text: "t" };
    for (const name of ["web-1", "web-2", "web-3"]) {
      const data = { ...verdict, accepts: name === "web-1" };
      story.agent(name).answer = () => ({ code: "ok", message: `judged by ${name}`, data });
    }
    const line = "filter web --from 192.0.2.9:1 --to 10.77.0.100:80";
    const { code, out } = await wlbs(line);
    expect(code).toBe(0);
    expect(out).toMatch(/^web-1 \(host 1\) accepts it\. judged by web-1\n {2}web-1 {2}accepts/);
    const rows = JSON.parse((await wlbs(`${line} --json`)).out || "[]") as {
      node: string;
      data: { accepts: boolean };
    }[];
    expect(rows.filter(({ data }) => data.accepts).map(({ node }) => node)).toEqual(["web-1"]);
  });

  it("changes the heartbeat key and waits for the end", async () => {
    const { code, out, err } = await wlbs("rotate-key web");
    expect(code, `${out}${err}`).toBe(0);
    expect(out).toContain("web: heartbeat key 2 is in use on all hosts, and the old key has been removed");
  });
});

describe("a cluster that converges", () => {
  it("is not changed (R32), unless the admin says so", async () => {
    story.agent("web-2").status = wlbsStatus({ hostId: 2, state: "converging", cause: "waiting for web-3" });
    await eventually(async () => expect((await story.snapshot()).wlbs[0]?.state).toBe("converging"));
    const fewer = fleetYaml().replace("heartbeat: fast", "heartbeat: nlb");
    const refused = await bulkhead(["plan", "-f", "-"], fewer);
    expect(refused).toMatchObject({
      code: 1,
      out: expect.stringContaining("R32: Cluster web is converging"),
    });
    expect((await bulkhead(["plan", "-f", "-"], fleetYaml())).code).toBe(0);
    const set = await bulkhead(["apply", "-f", "-", "--override", "R32", "--no-wait"], fewer);
    expect(set.code, set.out + set.err).toBe(0);
    const [record] = await story.auditOf("deployment.apply");
    expect(record?.detail).toMatchObject({ override: ["R32"] });
    expect((await bulkhead(["plan", "-f", "-", "--override", "R1"], fewer)).code).toBe(2);
    story.reportHealthy();
  });

  it("is changed if waiting would not help, because the change may repair the host", async () => {
    const lost = {
      kind: "no-dedicated-ip",
      severity: "error",
      text: "No address.",
      cure: "Add it.",
      evidence: [],
      since: 1,
    } as const;
    story.agent("web-2").status = wlbsStatus({
      hostId: 2,
      state: "converging",
      findings: [{ ...lost, evidence: [] }],
    });
    await eventually(async () => expect((await story.snapshot()).wlbs[0]?.findings).toHaveLength(1));
    expect(
      await bulkhead(["plan", "-f", "-"], fleetYaml().replace("heartbeat: fast", "heartbeat: virtual")),
    ).toMatchObject({ code: 0 });
    story.reportHealthy();
  });
});

describe("audit export", () => {
  const directory = mkdtempSync(join(tmpdir(), "bulkhead-audit-"));
  const file = (name: string) => join(directory, name);
  const audit = (...words: string[]) => bulkhead(["audit", ...words]);
  afterAll(() => rmSync(directory, { recursive: true }));

  it("gives the part that answers a question, with its proof", async () => {
    const exported = await audit("export", "--object", "web-2", "--format", "csv", "-o", file("web-2.csv"));
    expect(exported).toMatchObject({ code: 0 });
    const checked = await audit("verify", file("web-2.csv"));
    expect(checked).toMatchObject({
      code: 0,
      out: expect.stringMatching(/^Intact: \d+ records. All belong to/),
    });
    expect(readFileSync(file("web-2.csv"), "utf8").startsWith("\uFEFFrow,seq,")).toBe(true);
  });

  it("goes on where the last file ended", async () => {
    await audit("export", "-o", file("1"));
    const last = readFileSync(file("1"), "utf8").split("\n").length - 3;
    await audit("export", "--after", String(last), "-o", file("2"));
    expect(await audit("verify", file("1"), file("2"))).toMatchObject({ code: 0 });
    expect(await audit("verify", file("2"), file("1"))).toMatchObject({
      code: 1,
      out: expect.stringContaining("starts with record 1"),
    });
  });

  it.each([
    [["--person", "Nobody"], 1, /^No event in the audit log matches: person Nobody\.$/],
    [["--after", "999999"], 1, /ends at event \d+, so there are no events after 999999/],
    [["--after", "x"], 2, /such as 1234/],
    [["--on", "someday"], 2, /is not a valid time/],
  ])("%j is answered plainly, without a file", async (words, code, text) => {
    expect(await audit("export", ...words, "-o", file("none"))).toMatchObject({
      code,
      err: expect.stringMatching(text),
    });
    expect(existsSync(file("none"))).toBe(false);
  });
});

it("a misspelled question is no export of everything", async () => {
  const { url } = story.rig.controller;
  const headers = { authorization: `Bearer ${story.rig.token}` };
  const answer = await fetch(`${url}/api/audit/export?format=csv&persn=ann`, { headers });
  expect(answer.status).toBe(400);
  expect(await answer.text()).toContain('Unknown parameter \\"persn\\"');
});

describe("audit list", () => {
  const list = (line: string) => bulkhead(["audit", "list", ...line.split(" ")]);

  it("answers who drained web-2 today, by name and by address", async () => {
    await wlbs("drain web:web-2 all:80");
    for (const object of ["web-2", "WEB:web-2", "10.77.0.2"]) {
      const found = await list(`--on today --object ${object} --action drain`);
      expect(found.out, object).toMatch(/local CLI +wlbs.drain +web-2 +done/);
      expect(found.out).not.toContain("drainstop");
    }
  });

  it("says what changed", async () => {
    expect((await list("--action deployment.apply")).out).toMatch(/web-1: .*web/);
  });

  it("says plainly that nothing fits, and why", async () => {
    expect(await list("--person Nobody --object web-2")).toMatchObject({
      code: 0,
      out: "No event in the audit log matches: person Nobody, object web-2. The log has no events at all for person Nobody.",
    });
    expect(await list("--on 15.12.2026")).toMatchObject({
      code: 2,
      err: expect.stringContaining("is not a valid time"),
    });
  });
});

describe("control characters", () => {
  const forged = "x\n99  forged\u001b[2J\u009b\u202e";
  const shown = String.raw`x\n99  forged\u001b[2J\u009b\u202e`;

  it("typed at the sign-in forge no row, and JSON keeps their value", async () => {
    await new Visitor(story).fetch("/api/auth/sign-in/email", { email: forged, password: "wrong" });
    const words = ["audit", "list", "--action", "session.sign-in"];
    const [text, json] = await Promise.all([bulkhead(words), bulkhead([...words, "--json"])]);
    expect(text.out.split("\n")).toEqual([expect.stringMatching(/^NO\./), expect.stringContaining(shown)]);
    expect(json.out).toContain(shown);
    expect(JSON.parse(json.out)).toMatchObject([{ actor: { name: forged } }]);
  });

  it("from a node are escaped, except line breaks in an answer of several lines", async () => {
    story.agent("web-2").answer = () => ({ code: "ok", message: forged });
    const [command, question] = await Promise.all([wlbs("start web:2"), wlbs("params web:2")]);
    expect(command.out).toBe(`web-2: ok (1000), ${shown}`);
    expect(question.out).toBe(shown.replace("\\n", "\n"));
  });
});

it("warns about an empty contains, whether or not the plan is refused", async () => {
  const yaml = fleetYaml().replace(
    "affinity: none",
    "affinity: none, probe: { http: { path: /, contains: } }",
  );
  for (const text of [yaml, yaml.replace("web-3", "unknown")])
    expect(JSON.stringify(await story.rig.mutate("plans.create", { yaml: text }))).toContain(
      "contains is empty",
    );
});
