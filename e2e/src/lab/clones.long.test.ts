/** Groups with a primary, with a unit on both nodes, and with dependencies and gateways, on real Pacemaker. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { applyEdited, groupOwner, pair, waitForHealthyPair } from "../fleet.ts";
import { bulkhead, inNode, lab, query, tiers } from "../system.ts";

const nodes = ["db-1", "db-2"];
const patiently = { timeout: 120_000, interval: 500 };
const gateway = "10.77.0.20";

const groups = `      ledger:
        failover: { threshold: 100 }
        gateways: [${gateway}]
        resources:
          store: { type: ocf, agent: "ocf:pacemaker:Stateful", runs: replicated, looksAliveS: 2 }
          ip: { type: ipAddress, address: 10.77.0.60/24 }
      cache:
        resources:
          server: { type: genericService, unit: cache.service, runs: both, looksAliveS: 2 }
      app:
        failover: { threshold: 100 }
        dependsOn: [ledger, cache]
        resources:
          worker: { type: ocf, agent: "ocf:pacemaker:Dummy" }
`;
const install = `printf '[Unit]\\nStartLimitIntervalSec=0\\n[Service]\\nExecStartPre=/usr/bin/test ! -e /run/cache.broken\\nExecStart=/bin/sleep infinity\\n' > /etc/systemd/system/cache.service
systemctl daemon-reload`;

async function sh(node: string, script: string): Promise<string> {
  const { code, stdout, stderr } = await inNode(node, ["sh", "-c", script]);
  expect(code, `${node}: ${script}\n${stdout}${stderr}`).toBe(0);
  return stdout.trim();
}
const onBoth = (script: string) => Promise.all(nodes.map((node) => sh(node, script)));

/** The nodes' actual state, independent of Bulkhead's reports. */
const roles = () => onBoth("cat /run/Stateful-ledger.store.state 2>/dev/null || echo Stopped");
const rolesWith = (primary: string, other = "Unpromoted") =>
  nodes.map((node) => (node === primary ? "Promoted" : other));
const caches = () => onBoth("systemctl is-active cache || true");

async function mscs(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await bulkhead("mscs", ...args);
  console.log(stdout);
  expect(code, stdout + stderr).toBe(0);
  return stdout;
}

async function refusal(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await bulkhead("mscs", ...args);
  console.log(stdout + stderr);
  expect(code, stdout + stderr).toBe(1);
  return stdout + stderr;
}

async function places(): Promise<{ owner: string; standby: string }> {
  await waitForHealthyPair();
  const owner = (await groupOwner("ledger")) ?? "";
  return { owner, standby: nodes.find((node) => node !== owner) ?? "" };
}

const gaps = async () => (await pair())?.protection.why.join("\n");
const problems = async () =>
  (await query<{ problems: { code: string }[] }>("fleet.snapshot")).problems.map(({ code }) => code);

async function lastFailover(group: string) {
  type Row = { cause: string; detail: string; to: string | null; steps: { node: string; text: string }[] };
  const [row] = await query<Row[]>("mscs.history", { cluster: "data", group, limit: 1 });
  return row && { ...row, steps: row.steps.map(({ node, text }) => `${node}: ${text}`) };
}

describe.skipIf(!tiers.includes("back"))("groups with clones", { timeout: 400_000 }, () => {
  beforeAll(async () => {
    await waitForHealthyPair();
    await onBoth(install);
    const added = (yaml: string) => yaml.replace(groups, "").replace(/^ {4}groups:\n/m, `$&${groups}`);
    expect(await applyEdited(added)).toMatchObject({ state: "done" });
  }, 400_000);
  afterAll(async () => {
    await applyEdited((yaml) => yaml.replace(groups, ""));
    await onBoth("rm -f /etc/systemd/system/cache.service /run/cache.broken");
    await waitForHealthyPair();
  }, 400_000);

  it("switches over together with the group that depends on it, and straight back", async () => {
    const { owner, standby } = await places();
    const started = await onBoth("systemctl show -p InvocationID cache");
    expect(await mscs("move", "data:ledger")).toContain(`which also moves data/app to ${standby}`);
    expect(await roles()).toEqual(rolesWith(standby));
    await expect
      .poll(() => lastFailover("ledger"), patiently)
      .toMatchObject({
        cause: "move",
        to: standby,
        steps: expect.arrayContaining([
          `${owner}: store was demoted`,
          `${standby}: store was promoted to primary`,
        ]),
      });
    await expect
      .poll(() => lastFailover("app"), patiently)
      .toMatchObject({
        detail: expect.stringContaining("It followed group ledger"),
      });
    expect(await mscs("move", "data:app", "--to", owner)).toContain(
      `which also moves data/ledger to ${owner}`,
    );
    expect(await roles()).toEqual(rolesWith(owner));
    expect(await onBoth("systemctl show -p InvocationID cache")).toEqual(started);
    expect(await refusal("move", "data:cache")).toContain("runs on both nodes");
    await bulkhead("mscs", "show", "data").then(({ stdout }) => console.log(stdout));
  });

  it("deploys and predicts changes to clones without stopping what stays", async () => {
    const { owner, standby } = await places();
    const prediction = await mscs("what-if", "data", "--node-loss", owner);
    expect(prediction).toContain(`promote ledger/store on ${standby}`);
    expect(prediction).toContain(`cache stops on ${owner}, and runs on ${standby}.`);

    const deploy = async (from: string, to: string) =>
      expect(await applyEdited((yaml) => yaml.replace(from, to))).toMatchObject({ state: "done" });
    const helpers = () => onBoth("ls /run/Dummy-app.helper.state 2>/dev/null | wc -l");
    const workerStart = () => sh(owner, "stat -c %y /run/Dummy-app.worker.state");
    const worker = `          worker: { type: ocf, agent: "ocf:pacemaker:Dummy" }\n`;
    const helper = (runs: string) =>
      `          helper: { type: ocf, agent: "ocf:pacemaker:Dummy", runs: ${runs} }\n`;
    const started = await workerStart();
    await deploy(worker, worker + helper("both"));
    await expect.poll(helpers, patiently).toEqual(["1", "1"]);
    await deploy(helper("both"), "");
    expect(await helpers()).toEqual(["0", "0"]);
    expect(await workerStart()).toBe(started);

    await deploy(worker, worker + helper("one"));
    await expect.poll(helpers, patiently).toEqual(nodes.map((node) => (node === owner ? "1" : "0")));
    await deploy(helper("one"), helper("both"));
    await expect.poll(helpers, patiently).toEqual(["1", "1"]);
    await deploy(helper("both"), "");
  });

  it("is not protected by a replica without a score, and refuses to move or drain", async () => {
    const { owner, standby } = await places();
    await sh(standby, "attrd_updater -n master-ledger.store -D");
    await expect
      .poll(gaps, patiently)
      .toContain(`the replica of store on ${standby} is not known to be up to date`);
    expect(await problems()).toContain("standby-not-ready");
    expect(await refusal("move", "data:ledger")).toContain(`${standby} cannot take over data/ledger now`);
    expect(await refusal("pause", `data:${owner}`, "--drain", "--yes")).toContain(
      "only working copy of data/ledger",
    );
    expect(await roles()).toEqual(rolesWith(owner));
    await sh(standby, "attrd_updater -n master-ledger.store -U 5");
  });

  it("is not protected without the unit on the standby, and starts it again once it can", async () => {
    const { owner, standby } = await places();
    await sh(standby, "touch /run/cache.broken; systemctl stop cache");
    await expect.poll(gaps, patiently).toContain(`server on ${standby} has failed`);
    expect(await refusal("move", "data:app")).toContain(`server on ${standby}`);
    await sh(standby, "rm /run/cache.broken");
    await expect.poll(caches, patiently).toEqual(["active", "active"]);
    await waitForHealthyPair();
    await mscs("clear", "data:cache");
    expect(await groupOwner("app")).toBe(owner);
  });

  it("stops and starts with its dependents, restarts in place, and recovers from a failure", async () => {
    await places();
    expect(await mscs("offline", "data:ledger", "--yes")).toContain("which also stops data/app");
    expect(await roles()).toEqual(["Stopped", "Stopped"]);
    await expect.poll(async () => (await bulkhead("status", "data/app")).code, patiently).toBe(3);
    expect(await mscs("online", "data:app")).toContain("after data/ledger");
    const { owner } = await places();
    await mscs("restart", "data:ledger");
    expect(await roles()).toEqual(rolesWith(owner));
    await mscs("restart", "data:cache");
    expect(await caches()).toEqual(["active", "active"]);
    await places();
    await mscs("fail", "data:ledger/store");
    await mscs("fail", "data:cache/server");
    await mscs("clear", "data:ledger");
    await mscs("clear", "data:cache");
  });

  it("keeps its replica on a paused node, and hands over to it in a drain", async () => {
    const { owner, standby } = await places();
    await mscs("pause", `data:${standby}`);
    await sh(owner, "crm_resource --wait --timeout 60");
    expect(await roles()).toEqual(rolesWith(owner));
    await mscs("resume", `data:${standby}`);
    await places();
    expect(await mscs("pause", `data:${owner}`, "--drain")).toContain(`data/ledger is online on ${standby}`);
    expect(await roles()).toEqual(rolesWith(standby, "Stopped"));
    await mscs("resume", `data:${owner}`, "--failback", "immediate");
  });

  it("leaves a node that cannot reach its gateway", async () => {
    const { owner, standby } = await places();
    await sh(
      owner,
      `nft 'table ip no_ping { chain out { type filter hook output priority 0; ip daddr ${gateway} icmp type echo-request drop; }; }'`,
    );
    try {
      await expect
        .poll(() => lastFailover("ledger"), patiently)
        .toMatchObject({
          to: standby,
          detail: `${owner} reached no gateway of the group`,
        });
      await expect
        .poll(gaps, patiently)
        .toContain(`${owner} cannot take over data/ledger: ${owner} reaches no gateway`);
    } finally {
      await sh(owner, "nft delete table ip no_ping");
    }
  });

  it("promotes the replica when the primary's node loses power", async () => {
    const { owner, standby } = await places();
    await lab({ verb: "kill", node: owner });
    try {
      await expect
        .poll(() => lastFailover("ledger"), patiently)
        .toMatchObject({
          cause: "node-lost",
          to: standby,
          steps: expect.arrayContaining([`${standby}: store was promoted to primary`]),
        });
      await mscs("history", "data", "--steps", "--group", "ledger");
    } finally {
      await lab({ verb: "heal", node: owner });
    }
    await places();
    expect(await roles()).toEqual(rolesWith(standby));
  });
});
