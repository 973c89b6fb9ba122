/** A site grows, loses a database node, shrinks and leaves Bulkhead. Each command comes from what Bulkhead has printed. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, expect, it } from "vitest";
import { owner, servedBy, snapshot, waitForHealthyPair } from "../fleet.ts";
import { keepJournalsOnFailure } from "../journals.ts";
import { data, inNode, lab, labData, runProgram, until, vip } from "../system.ts";
import type { Background } from "./background.ts";
import { bareSystem } from "./bare-system.ts";
import { all, asClient, createDatabase, front, pair, sh, witness } from "./first-site.ts";
import {
  bootOnly,
  expectSuccess,
  runInTerminal,
  runLocally,
  setUpWebServer,
  startController,
  startMachines,
  startRequests,
  waitUntilOnline,
} from "./steps.ts";

const [third, database, secondSite] = ["web-3", "10.77.0.51", "10.77.0.101"];
const running: Background[] = [];

/** Runs a command on the controller, and returns all that it printed. `ending` is the expected exit code. */
async function typed(command: string, { answers = [] as string[], ending = 0 } = {}): Promise<string> {
  const output = await runLocally(`${command} 2>&1 <<'END'\n${answers.join("\n")}\nEND\necho "exit code $?"`);
  console.log(`$ ${command}\n${output}`);
  expect(output).toContain(`exit code ${ending}\n`);
  return output;
}

function printed(output: string, pattern: RegExp): string {
  expect(output).toMatch(pattern);
  return pattern.exec(output)?.[0] ?? "";
}

/** Follows the output of a command that has created a token. Returns the machine's screen. */
function enroll(node: string, output: string): Promise<string> {
  return expectSuccess(
    runInTerminal(node, printed(output, /curl .*$/m), `${printed(output, /bh1\.\S+/)}\ny`),
  );
}

const enrollAs = async (node: string, role: string) =>
  enroll(node, await runLocally(`bulkhead nodes token ${node} --role ${role}`));

/** Runs a script in the folder of the machines' disks, while this one is off. */
async function whileOff(node: string, script: string): Promise<void> {
  await lab({ verb: "kill", node });
  const disks = readdirSync(join(labData, "lab")).find((name) => name.startsWith("disks")) ?? "";
  await expectSuccess(runProgram("sh", ["-ec", `cd '${join(labData, "lab", disks)}'; ${script}`]));
  await lab({ verb: "heal", node });
  await until(`${node} to boot`, () => sh(node, "systemctl is-system-running | grep -E 'running|degraded'"));
}

async function withoutErrors(work: () => Promise<unknown>): Promise<void> {
  const stop = await startRequests();
  try {
    await work();
  } finally {
    expect(await stop()).toMatch(/^0 of /);
  }
}

beforeAll(async () => {
  const machines = startMachines("--system", await bareSystem("trixie"));
  running.push(machines, await startController());
  await bootOnly(machines, [...all, third]);
  for (const node of pair) await whileOff(node, `cp -a ${node} ${node}.bare`);
  await Promise.all([
    ...[...front, third].map(setUpWebServer),
    sh("client", "apt-get install --no-install-recommends postgresql-client"),
  ]);
});
beforeEach(keepJournalsOnFailure);
afterAll(async () => {
  for (const each of running.reverse()) await each.stop();
});

it("init proposes two heartbeat paths, and its plan names the database's address", async () => {
  await Promise.all([
    ...front.map((node) => enrollAs(node, "front")),
    ...pair.map((node) => enrollAs(node, "postgresql")),
    enrollAs(witness, "witness"),
  ]);
  await waitUntilOnline(all);
  const output = await typed("bulkhead init --no-backup", {
    answers: ["", "", vip, "", "", "", "", database, "", "yes"],
  });
  expect(output).toContain(`with sql at ${database}`);
  expect(output).not.toContain("only one heartbeat path");
  await waitForHealthyPair();
  expect(await sh("db-1", "corosync-cfgtool -s")).toMatch(/10\.77\.0\.11[^]*10\.78\.0\.11/);
  await createDatabase(await until("a primary", owner));
  await asClient("CREATE TABLE orders (id serial); INSERT INTO orders DEFAULT VALUES");
});

it("a wrong role is shown and corrected, and the third web server joins", async () => {
  await enrollAs(third, "witness");
  await waitUntilOnline([third]);
  const correction = printed(
    await typed(`bulkhead nodes show ${third}`),
    /as a witness.*bulkhead-agent prepare ROLE/,
  );
  await expectSuccess(
    runInTerminal(third, printed(correction, /bulkhead-agent .*/).replace("ROLE", "front"), "\ny"),
  );
  await until("the new role", async () =>
    /as a front host/.exec(await runLocally(`bulkhead nodes show ${third}`)),
  );
  const hint = await typed("bulkhead init", { ending: 1 });
  await withoutErrors(async () => {
    await typed(printed(hint, /bulkhead nodes add \S+/));
    await until("three hosts to serve", () => servedBy([...front, third]));
  });
});

it("a second site on the same hosts is a service of its own", async () => {
  await withoutErrors(() =>
    typed("bulkhead init", { answers: ["1", [...front, third].join(" "), secondSite, "n", "yes"] }),
  );
  await sh("client", `curl -fsS -m 3 http://${secondSite}/whoami`);
  await until("both sites to be up", async () => {
    const up = (await snapshot()).services.filter(({ state }) => state === "up").map(({ id }) => id);
    expect(up).toEqual(expect.arrayContaining(["web/http", "web/site2-http"]));
    return true;
  });
});

it("a dead primary is replaced from its problem", async () => {
  const dead = await until("a primary", owner);
  await withoutErrors(async () => {
    await lab({ verb: "kill", node: dead });
    const command = await until(
      "the fix",
      async () =>
        /bulkhead nodes replace \S+ --role \w+/.exec(await runLocally("bulkhead problems || true"))?.[0] ??
        null,
      120_000,
    );
    console.log(await runLocally("bulkhead problems || true"));
    await asClient("INSERT INTO orders DEFAULT VALUES");
    await whileOff(dead, `rm -rf ${dead}; mv ${dead}.bare ${dead}`);
    await sh(dead, "rm /etc/machine-id; tr -d - </proc/sys/kernel/random/uuid >/etc/machine-id");
    expect(await enroll(dead, await typed(command))).toContain("gets its service now");
    await waitForHealthyPair();
  });
  expect(await asClient("SELECT count(*) FROM orders")).toBe("2");
});

it("a host is removed from a fresh export without a warning about older revisions", async () => {
  const file = join(data, "fleet.yaml");
  await withoutErrors(async () => {
    const refusal = await typed(`bulkhead nodes revoke ${third}`, { ending: 1 });
    await typed(printed(refusal, /bulkhead wlbs drainstop \S+ --wait/));
    await runLocally(`bulkhead export | sed '/^      ${third}:/,+2d' >${file}`);
    expect(await typed(`${printed(refusal, /bulkhead apply -f/)} ${file} --yes`)).not.toContain("would undo");
    expect(await expectSuccess(runInTerminal(third, "bulkhead-agent uninstall"))).toContain(
      `revoke node ${third}`,
    );
    await typed(`bulkhead nodes revoke ${third}`);
  });
  await until("two hosts to serve", () => servedBy(front));
});

it("removing the pair names the current copy, which then runs alone", async () => {
  const file = join(data, "fleet.yaml");
  await asClient("INSERT INTO orders DEFAULT VALUES");
  await runLocally(`bulkhead export | sed '/^mscs:/,$d' >${file}`);
  const output = await typed(`bulkhead apply -f ${file} --yes`);
  const [current = ""] = printed(output, /db-\d has the current data of data\/sql/).split(" ");
  const psql = (query: string) => sh(current, `cd /; runuser -u postgres -- psql -XAt app -c "${query}"`);
  await sh(current, "rm /var/lib/postgresql/*/main/standby.signal; systemctl enable --now postgresql");
  await psql(printed(output, /SELECT pg_drop_replication_slot\('\w+'\)/));
  await psql("INSERT INTO orders DEFAULT VALUES");
  expect(await psql("SELECT count(*) FROM orders")).toBe("4\n");
  // A replica that had taken over would be on a later timeline.
  const timelines = await Promise.all(
    pair.map((node) =>
      inNode(node, ["sh", "-c", "ls /var/lib/postgresql/*/main/pg_wal | grep history | tail -n 1"]),
    ),
  );
  expect(timelines[0]?.stdout).toBe(timelines[1]?.stdout);
});
