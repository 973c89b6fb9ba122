/** The manual's Redis and its address for the replica, beside a replicated database on a pair without fencing. */
import { expect, it } from "vitest";
import { deploy, groupOwner, owner, pair, snapshot, withoutFencing } from "../fleet.ts";
import { readPage, withLabAddresses } from "../machines/manual.ts";
import { bulkhead, inNode, lab, mutate, query } from "../system.ts";
import { heal, lose, mscs, nextWrite, nodes, problems, protectedPair, sh, whileWriting } from "./pair.ts";

const soon = { timeout: 60_000, interval: 250 };
const password = "OnlyForThisTest1";
const manual = withLabAddresses(readPage("docs/reference/mscs.md"));

/** The first block in that language after a heading of the manual. */
function block(heading: string, language: string): string {
  const [, section = ""] = manual.split(`\n### ${heading}\n`);
  const [, text = ""] = section.split(`\`\`\`${language}\n`);
  return text.slice(0, text.indexOf("```"));
}

function withGroups(text: string): (yaml: string) => string {
  const groups = text.replace("groups:\n", "").replaceAll(/^(?=.)/gm, "    ");
  return (yaml) => yaml.replace(/^ {4}groups:\n/m, (line) => `${line}${groups}`);
}

const withoutFlag = (yaml: string): string =>
  yaml.replace(/^ +waitForFencing: false\n(?= +resources:\n +redis:)/m, "");
const withFlag = (yaml: string): string => yaml.replace(/^( +)cache:\n/m, "$&$1  waitForFencing: false\n");

const redis = (node: string, command: string): Promise<string> =>
  sh(node, `REDISCLI_AUTH=${password} timeout 3 redis-cli ${command} 2>&1 || :`);
const cache = (command: string): Promise<string> => redis("client", `-h 10.77.0.60 ${command}`);
const local = (node: string, command: string): Promise<string> =>
  redis(node, `-s /run/redis/redis.sock ${command}`);
const isReplica = (): Promise<string> =>
  sh("client", "PGCONNECT_TIMEOUT=3 psql -XAt -h 10.77.0.52 -U shop -c 'SELECT pg_is_in_recovery()' || :");
const peerOf = (node: string | null): string => (node === "db-1" ? "db-2" : "db-1");

async function stateOf(group: string): Promise<string | undefined> {
  return (await snapshot()).services.find(({ id }) => id === `data/${group}`)?.state;
}

async function protectedGroups(): Promise<string[]> {
  const { groups = [] } = (await pair())?.protection ?? {};
  return groups.flatMap(({ name, isProtected }) => (isProtected ? [name] : [])).toSorted();
}

async function warningsOf(edit: (yaml: string) => string): Promise<string[]> {
  const { yaml } = await query<{ yaml: string }>("intent.current");
  const { report } = await mutate<{ report: { refusals: { rule: string }[] } }>("plans.create", {
    yaml: edit(yaml),
  });
  return report.refusals.map(({ rule }) => rule);
}

/** Puts both primaries on one node, and stores a value that the replica has confirmed. */
async function prepareLoss(value: string): Promise<{ primary: string; replica: string }> {
  const roles = await protectedPair();
  if ((await groupOwner("cache")) !== roles.primary) await mscs("move", "data:cache");
  await protectedPair();
  expect(await cache(`set key ${value}`)).toBe("OK");
  await expect.poll(() => local(roles.replica, "get key"), soon).toBe(value);
  return roles;
}

it("runs both groups as the manual says, and stays protected", async () => {
  await protectedPair();
  for (const node of nodes) await sh(node, `PASSWORD=${password}\n${block("Redis", "sh")}`);
  await deploy((yaml) =>
    withGroups(block("Redis", "yaml"))(withGroups(block("An address for the replica", "yaml"))(yaml)),
  );
  await protectedPair();
  expect(await cache("ping")).toBe("PONG");
  expect(await isReplica()).toBe("t");
  expect(await protectedGroups()).toEqual(["cache", "reads", "sql"]);
});

it("fails the database over while another group waits for a fence device that does not answer", async () => {
  await deploy(withoutFlag);
  const { primary, replica } = await prepareLoss("waits");
  const agent = await sh(replica, "readlink -f $(command -v fence_bulkhead_lab)");
  await sh(
    replica,
    `touch /run/no-fence; sed -i '1a [ ! -e /run/no-fence ] || { sleep 40; exit 1; }' ${agent}`,
  );
  await whileWriting(async () => {
    await lose(primary);
    await expect.poll(owner, soon).toBe(replica);
    await nextWrite();
  });
  expect(await groupOwner("cache")).toBeNull();
  await sh(replica, "rm /run/no-fence");
  await heal(primary);
  await protectedPair();
});

it("warns before the pair loses its protection, and keeps the database protected", async () => {
  const edit = (yaml: string): string => withoutFencing(withoutFlag(yaml));
  expect(await warningsOf(edit)).toContain("B-unprotected");
  await deploy(edit);
  await expect.poll(protectedGroups, soon).toEqual(["reads", "sql"]);
  expect(await problems()).toContain("There is no fencing for cache");
  const pid = await sh("db-1", "cat /run/redis/redis-server.pid");
  await deploy(withFlag);
  await protectedPair();
  expect(await sh("db-1", "cat /run/redis/redis-server.pid")).toBe(pid);
});

it("shows Redis as down while it refuses clients, and as unprotected while its replica has no link", async () => {
  const primary = (await groupOwner("cache")) ?? "";
  await local(primary, "config set bind 127.0.0.1");
  await expect.poll(() => stateOf("cache"), soon).toBe("down");
  expect(await problems()).toContain("refuses connections to 10.77.0.60");
  await local(primary, "config set bind '* -::*'");
  await expect.poll(() => stateOf("cache"), soon).toBe("up");

  await local(peerOf(primary), "config set masterauth wrong");
  await local(primary, "client kill type replica");
  await expect.poll(protectedGroups, soon).toEqual(["reads", "sql"]);
  await local(peerOf(primary), `config set masterauth ${password}`);
  await protectedPair();
});

it("continues after a power loss without fencing, and gives the replica its address again", async () => {
  const { primary, replica } = await prepareLoss("power");
  await whileWriting(async () => {
    await lose(primary);
    await expect.poll(owner, soon).toBe(replica);
    await expect.poll(() => cache("get key"), soon).toBe("power");
  });
  expect(await cache("set key again")).toBe("OK");
  await heal(primary);
  await protectedPair();
  expect(await isReplica()).toBe("t");
});

it("silences the addresses of a node that hangs", async () => {
  const { replica } = await protectedPair();
  const mac = await sh(replica, "cat /sys/class/net/eth0/address");
  async function neighbor(): Promise<string> {
    await inNode("client", [
      "sh",
      "-c",
      "ip neigh flush to 10.77.0.52; timeout 1 bash -c ': >/dev/tcp/10.77.0.52/5432'",
    ]);
    return sh("client", "ip neigh show to 10.77.0.52");
  }
  expect(await neighbor()).toContain(mac);
  await lab({ verb: "freeze", node: replica });
  await expect.poll(neighbor, { ...soon, timeout: 15_000 }).not.toContain(mac);
  await heal(replica);
  await protectedPair();
  expect(await isReplica()).toBe("t");
});

it("lets a patch run take each node in turn", async () => {
  await protectedPair();
  for (const node of nodes) await sh(node, "install -D /bin/true /etc/bulkhead/patch.d/nothing");
  const options = ["--script", "nothing", "--reboot", "always", "--yes"];
  const { code, stdout, stderr } = await bulkhead("patch", ...nodes, ...options);
  expect(code, `${stdout}${stderr}`).toBe(0);
  await protectedPair();
  expect(await isReplica()).toBe("t");
});
