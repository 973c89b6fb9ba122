/** Returns the default lab to its first state, whatever a failed scenario has left behind, and verifies that. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { applyEdited, healAll, hosts, pair, restoreLab, snapshot, steadyTraffic, webHosts } from "./fleet.ts";
import { bulkhead, inNode, labData, mutate, outputOf, query, tiers, until, vip } from "./system.ts";
import { currentFile, waitUntilUp } from "./truth/round.ts";

const pairNodes = ["db-1", "db-2"];

const onEveryNode = `ip link set mgmt0 up; nft 'add table inet fault; delete table inet fault'
systemctl is-enabled -q bulkhead-agent || systemctl enable bulkhead-agent
systemctl start bulkhead-agent`;
const onHosts = `! systemctl is-active -q keepalived || systemctl disable --now keepalived
rm -f /etc/keepalived/keepalived.conf
systemctl stop loopback dedicated; pkill -CONT -x nginx; systemctl start shop nginx`;
const onPairNodes = "cp /run/lab/src/apps/lab/files/fence_bulkhead_lab /usr/sbin; rm -f /srv/sql/fill";

export async function resetLab(): Promise<void> {
  if (!tiers.includes("front")) return;
  const hasPair = tiers.includes("back");
  await healAll();
  await Promise.all([
    repair(webHosts, onHosts),
    hasPair && repair(pairNodes, onPairNodes),
    hasPair && repair(["witness-1"], ""),
    steadyTraffic("start"),
  ]);
  await endJobs();
  if (hasPair) await undoPairCommands();
  await restoreFleetFile();
  if ((await hosts()).some(({ status }) => status?.rules.some(({ state }) => state !== "enabled")))
    await bulkhead("wlbs", "enable", "web", "all");
  await restoreLab();
  await waitUntilUp((await snapshot()).services.map(({ name }) => name));
  // The page needs the database, if there is one.
  await outputOf("client", ["curl", "-fsS", "-m", "10", `http://${vip}/${hasPair ? "" : "whoami"}`]);
}

/** The verification finds a command that has failed. */
async function repair(nodes: readonly string[], script: string): Promise<void> {
  const run = (node: string): Promise<unknown> => inNode(node, ["sh", "-c", `${script}\n${onEveryNode}`]);
  await Promise.all(nodes.map((node) => until(`${node} to boot`, () => run(node))));
}

async function endJobs(): Promise<void> {
  const running = async (): Promise<{ id: string }[]> =>
    (await query<{ id: string; finishedAt: number | null }[]>("jobs.list", {})).filter(
      ({ finishedAt }) => finishedAt === null,
    );
  // A job may end by itself in the meantime.
  for (const { id } of await running()) await mutate("jobs.cancel", { id }).catch(() => null);
  await until("all jobs to end", async () => (await running()).length === 0 || null, 180_000);
}

async function restoreFleetFile(): Promise<void> {
  const file = join(labData, "first-fleet.yaml");
  const current = await currentFile();
  if (!existsSync(file)) writeFileSync(file, current);
  const first = readFileSync(file, "utf8");
  if (current === first) return;
  const { state, why } = await applyEdited(() => first);
  if (state !== "done") throw new Error(`The lab's fleet file was not restored: ${why}`);
}

async function undoPairCommands(): Promise<void> {
  const { view = null, protection } = (await pair()) ?? {};
  const groups = view?.groups ?? [];
  const isClean = groups.every(
    ({ state, resources }) => state === "online" && resources.every(({ failCount }) => failCount === 0),
  );
  if (isClean && protection?.isProtected) return;
  const mscs = (...args: string[]): Promise<unknown> => bulkhead("mscs", ...args);
  await mscs("maintenance", "data", "off");
  for (const { name, state } of view?.nodes ?? []) if (state !== "up") await mscs("resume", `data:${name}`);
  await mscs("clear", "data");
  for (const { name, state } of groups) if (state !== "online") await mscs("online", `data:${name}`);
  // Only a drill that passes clears a failed fence test.
  if (protection?.failedTests) await bulkhead("drill", "data", "--yes");
}
