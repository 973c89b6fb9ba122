/** Faults between clients and servers, which the nodes' own checks miss. */
import { randomFrom } from "@bulkhead/testkit/random";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { applyEdited, owner, snapshot, steadyTraffic, webHosts } from "../fleet.ts";
import { resetLab } from "../reset.ts";
import { bulkhead, inClient, inNode, outputOf, query, tiers, vip } from "../system.ts";
import { scenarioNamed } from "../truth/catalog.ts";
import { finished, startDeployment } from "../truth/deployments.ts";
import { judge, roundText } from "../truth/judge.ts";
import { addContacts, type Contacts, waitForNoIncident } from "../truth/observers.ts";
import { blockPort, waitUntilChecked } from "../truth/path-faults.ts";
import { currentFile, runRound } from "../truth/round.ts";
import { replacing, shell } from "../truth/scenarios.ts";

const pairNodes = ["db-1", "db-2"];
const stateOf = (id: string) =>
  expect.poll(
    async () => {
      const service = (await snapshot()).services.find((each) => each.id === id);
      return `${service?.state}: ${service?.reason}`;
    },
    { timeout: 30_000, interval: 250 },
  );
const withRules = (...rules: string[]) =>
  applyEdited(replacing(/^( +)rules:\n/m, `$&${rules.map((rule) => `$1  ${rule}\n`).join("")}`));

async function runOnHosts(unit: string, program: string): Promise<void> {
  for (const node of webHosts) await outputOf(node, ["sh", "-c", `cat > /run/${unit}.mjs`], program);
  await shell(webHosts, `systemd-run --collect --unit ${unit} /run/lab/node /run/${unit}.mjs`);
}

const runInClient = (program: string) =>
  outputOf("client", ["/run/lab/node", "--input-type=module"], program);

describe.skipIf(!tiers.includes("back"))("outside checks", () => {
  let contacts: Contacts;
  let file: string;

  async function run(name: string) {
    await waitForNoIncident();
    contacts.received.length = 0;
    const recording = await runRound(scenarioNamed(name), randomFrom(1), contacts);
    const verdict = judge(recording);
    console.log(roundText(recording, verdict));
    expect(verdict.misses.map(({ text }) => text).join("; ")).toBe("");
    return recording;
  }

  beforeAll(async () => {
    contacts = await addContacts();
  });
  beforeEach(async () => {
    await shell(webHosts, "systemctl stop 'outside-*'");
    await resetLab();
    file = await currentFile();
  });
  afterAll(() => contacts.close());

  it("report a firewalled database in one incident, with the site as its victim, and move nothing", async () => {
    const before = await owner();
    const { from, samples, notifications } = await run("dependency");
    const reasons = samples.flatMap(({ services }) => services.map(({ id, reason }) => `${id}: ${reason}`));
    expect(reasons).toContain("web/http: clients fail because data/sql is down");
    const incidents = await query<{ beganAt: number }[]>("incidents.list", {});
    expect(incidents.filter(({ beganAt }) => beganAt > from - 5_000)).toHaveLength(1);
    const pages = notifications.filter(
      ({ contact, type }) => contact === "errors" && type === "incident.begin",
    );
    expect(pages.map(({ title }) => title)).toEqual([expect.stringMatching(/data\/sql is down/)]);
    expect(await owner()).toBe(before);
  });

  it("name the one host whose firewall drops its clients", { tags: "long" }, async () => {
    const { name, samples } = await run("firewall-one");
    const reasons = samples.flatMap(({ services }) => services.map(({ reason }) => reason));
    expect(reasons).toContainEqual(
      expect.stringMatching(`3\\d % of new clients fail.*\\(${name.split(" ")[1]}: `),
    );
  });

  it("raise no alarm if the tiers are firewalled from each other later", { tags: "long" }, async () => {
    await run("tier-firewalled");
  });

  it.each(["scan-and-flood", "bind-address", "certificate", "login"])(
    "judge %s",
    { tags: "long" },
    async (name) => {
      await run(name);
    },
  );

  it("name the host whose certificate differs, although affinity hides it from the observers", async () => {
    const request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90";
    const authority = await outputOf("web-1", ["sh", "-c", `${request} -subj /CN=Lab -keyout - 2>/dev/null`]);
    for (const node of webHosts) await outputOf(node, ["sh", "-c", "cat > /run/lab-ca.pem"], authority);
    const issue = (nodes: readonly string[], signer: string) =>
      shell([...nodes], `${request} ${signer} -subj /CN=shop -keyout /run/shop.key -out /run/shop.pem`);
    await issue(["web-1", "web-3"], "-CA /run/lab-ca.pem");
    await issue(["web-2"], "");
    await runOnHosts(
      "outside-tls",
      `import { readFileSync as read } from "node:fs";
      import { createServer } from "node:https";
      const files = () => ({ key: read("/run/shop.key"), cert: read("/run/shop.pem") });
      const server = createServer(files(), (_, response) => response.end()).listen(8444, "::");
      process.on("SIGHUP", () => server.setSecureContext(files()));`,
    );
    await withRules(
      "tls: { ports: 8444, protocol: tcp, affinity: single, outsideCheck: { https: { path: / } } }",
    );
    const named = expect.poll(
      async () =>
        (await query<{ problems: { code: string; message: string }[] }>("fleet.snapshot")).problems
          .filter(({ code }) => code === "certificate-differs")
          .map(({ message }) => message),
      { timeout: 30_000, interval: 250 },
    );
    await named.toEqual([expect.stringContaining("The certificate on web-2 is self-signed.")]);
    await issue(["web-2"], "-CA /run/lab-ca.pem");
    await shell(["web-2"], "systemctl kill -s HUP outside-tls");
    await named.toEqual([]);
  });

  it("warn of a firewalled standby, and undo a move to it", async () => {
    await waitUntilChecked("data/sql");
    const before = await owner();
    const standby = pairNodes.find((node) => node !== before) ?? "";
    await blockPort([standby], 5432);
    const validation = await bulkhead("mscs", "validate", "data");
    expect(validation.stdout).toMatch(new RegExp(`FAIL +The front hosts reach the node on ${standby}`));
    const move = await bulkhead("mscs", "move", "data:sql", "--to", standby);
    expect(move.stdout + move.stderr).toContain(`Moved data/sql back to ${before}.`);
    expect([move.code, await owner()]).toEqual([1, before]);
    await stateOf("data/sql").toMatch(/^up/);
  });

  it("roll back sources that exclude every client", { tags: "long" }, async () => {
    const edit = replacing("ports: 80,", 'ports: 80, sources: [10.7.0.0/24, "fd77::/64"],');
    await steadyTraffic("start");
    await waitUntilChecked("web/http");
    await inClient("spread.mjs", "30", vip, "80");
    const result = await finished(await startDeployment(edit(file)));
    expect(result).toMatchObject({
      state: "failed",
      why: expect.stringContaining("sources"),
      rollbacks: [{ state: "done" }],
    });
    expect(await inClient("spread.mjs", "30", vip, "80")).toMatchObject({ failed: 0 });
  });

  it("do not take ports that open on demand for an outage", { tags: "long" }, async () => {
    await runOnHosts(
      "outside-ftp",
      `import { createServer } from "node:net";
      let port = 20000;
      createServer((control) => control.on("error", () => {}).once("data", () => {
        const data = createServer((socket) => (socket.end("file"), data.close())).listen(++port, () => control.end(String(port)));
      })).listen(21);`,
    );
    await withRules("ftp: { ports: 21, protocol: tcp }", "ftp-data: { ports: 20000-20999, protocol: tcp }");
    await stateOf("web/ftp-data").toMatch(/^unknown: .*open on demand/);
    const transfer = `import { connect } from "node:net"; import { text } from "node:stream/consumers";
      const control = connect(21, "${vip}"); control.write("PASV");
      console.log(await text(connect(Number(await text(control)), "${vip}")));`;
    expect(await runInClient(transfer)).toContain("file");
    await stateOf("web/ftp-data").toMatch(/^up/);
  });

  it("report a UDP server that replies from the dedicated IP", { tags: "long" }, async () => {
    await runOnHosts(
      "outside-udp",
      `import { createSocket } from "node:dgram";
      const server = createSocket("udp4", (data, { port, address }) => server.send(data, port, address)).bind(5000);`,
    );
    await withRules(`echo: { vip: ${vip}, ports: 5000, protocol: udp }`);
    const client = `import { createSocket } from "node:dgram";
      const socket = createSocket("udp4", () => process.exit(1));
      socket.connect(5000, "${vip}", () => setInterval(() => socket.send("?"), 100));
      setTimeout(() => process.exit(0), 20000);`;
    const asking = inNode("client", ["/run/lab/node", "--input-type=module"], client);
    await stateOf("web/echo").toMatch(/^degraded: .*UDP replies come from the dedicated IP/);
    expect((await asking).code).toBe(0);
  });
});
