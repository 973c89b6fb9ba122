/** The faults, planned work and deployments that the lab tests and `npm run bench:truth` put the lab through. */
import { setTimeout as delay } from "node:timers/promises";
import type { Random } from "@bulkhead/testkit/random";
import { groupOwner, snapshot, webHosts } from "../fleet.ts";
import { inNode, lab, until } from "../system.ts";

/** What a scenario can do. The round records each step. */
export interface Steps {
  random: Random;
  /** Adds a detail, such as the chosen host, to the round's name. */
  note(detail: string): void;
  /** Keeps a fault in place for more than five seconds, and runs `bulkhead status` during it. */
  hold(): Promise<void>;
  /** Names the machines that the incident must give as its cause. */
  blame(...nodes: string[]): void;
  /** Marks where the recovery from a double fault begins. */
  beginHealing(): void;
  /** Runs a `bulkhead` command that must succeed. */
  command(...args: string[]): Promise<void>;
  /** Applies an edit of the current fleet file with the CLI. The round restores the file afterward. */
  deploy(edit: (yaml: string) => string): Promise<void>;
}

export interface Scenario {
  name: string;
  /** `planned`, `move` and `harmless` must notify no contact point, and a `move` must refuse no connection. `outside` is a fault that the nodes' own checks miss, and `noise` one that harms no client. */
  kind: "fault" | "planned" | "move" | "harmless" | "harmful" | "outside" | "noise" | "double";
  tier: "front" | "back";
  /** Takes 20 s or more, so a benchmark runs it only once. */
  isSlow?: true;
  /** The node of the judging client. `remote` needs a lab with a router. */
  from?: "remote";
  /** The services to judge, each with its request in `recorder.mjs`. Default: all of the tier. */
  requests?: Record<string, string>;
  /** Runs before the client starts. The round restores the fleet file, and then calls `cleanUp`. */
  prepare?(): Promise<void>;
  cleanUp?(): Promise<void>;
  run(steps: Steps): Promise<void>;
}

export const isPlanned = ({ kind }: Pick<Scenario, "kind">): boolean =>
  kind === "planned" || kind === "move" || kind === "harmless";

export async function systemctl(nodes: string[], ...args: string[]): Promise<void> {
  for (const { code, stderr } of await Promise.all(nodes.map((node) => inNode(node, ["systemctl", ...args]))))
    if (code !== 0) throw new Error(`systemctl ${args.join(" ")} failed: ${stderr}`);
}

export function pick(steps: Steps, choices: string[]): string {
  const choice = steps.random.pick(choices);
  steps.note(choice);
  return choice;
}

export async function ownerOf(steps: Steps, group: string): Promise<string> {
  const node = await until(`${group} to have an owner`, () => groupOwner(group));
  steps.note(node);
  return node;
}

const waitForAgent = (node: string, isOnline: boolean) =>
  until(`${node} to be ${isOnline ? "online" : "offline"}`, async () =>
    (await snapshot()).nodes.some(({ name, online }) => name === node && online === isOnline) ? true : null,
  );

/** Longer than the 15 s for which any node may be offline without an incident. */
const slowBootMs = 18_000;

async function rebootSlowly(node: string): Promise<void> {
  await systemctl([node], "--no-block", "poweroff");
  await waitForAgent(node, false);
  await delay(slowBootMs);
  await lab({ verb: "heal", node });
  await waitForAgent(node, true);
}

const stopServer = (name: string, unit: string, select: (steps: Steps) => string[]): Scenario => ({
  name,
  kind: "fault",
  tier: "front",
  async run(steps) {
    const nodes = select(steps);
    await systemctl(nodes, "stop", unit);
    await steps.hold();
    await systemctl(nodes, "start", unit);
  },
});

const signalNginx = (signal: string) =>
  Promise.all(webHosts.map((node) => lab({ verb: "kill-process", node, name: "nginx", signal })));

/** Runs a shell script on each node, and rejects if it fails on any. */
export async function shell(nodes: string[], script: string): Promise<void> {
  for (const { code, stderr } of await Promise.all(nodes.map((node) => inNode(node, ["sh", "-ec", script]))))
    if (code !== 0) throw new Error(`${script} failed: ${stderr}`);
}

const loopbackNginx = `sed -e 's/listen /&127.0.0.1:/' -e '/include/d' /run/lab/src/apps/lab/files/nginx.conf > /run/loopback.conf
systemctl stop nginx
systemd-run --collect --unit loopback nginx -e stderr -c /run/loopback.conf`;

const loseHost = (name: string, verb: string): Scenario => ({
  name,
  kind: "fault",
  tier: "front",
  async run(steps) {
    const node = pick(steps, webHosts);
    await lab({ verb, node });
    await steps.hold();
    await lab({ verb: "heal", node });
  },
});

/** Replaces the first match. An edit that matches nothing would make its scenario prove nothing. */
export function replacing(pattern: string | RegExp, replacement: string): (yaml: string) => string {
  return (yaml) => {
    const edited = yaml.replace(pattern, replacement);
    if (edited === yaml) throw new Error(`The fleet file does not contain ${String(pattern)}.`);
    return edited;
  };
}

const deployment =
  (kind: Scenario["kind"], tier: Scenario["tier"]) =>
  (name: string, pattern: string | RegExp, replacement: string): Scenario => ({
    name,
    kind,
    tier,
    run: (steps) => steps.deploy(replacing(pattern, replacement)),
  });
const harmlessFront = deployment("harmless", "front");
const harmfulFront = deployment("harmful", "front");

export const insideScenarios: readonly Scenario[] = [
  // nginx serves both rules: `http` has a probe and `admin` has none. Only web-1 serves `admin`.
  stopServer("nginx-all", "nginx", () => webHosts),
  stopServer("nginx-first", "nginx", () => ["web-1"]),
  stopServer("nginx-other", "nginx", (steps) => [pick(steps, webHosts.slice(1))]),
  stopServer("application-all", "shop", () => webHosts),
  {
    name: "nginx-hung",
    kind: "fault",
    tier: "front",
    async run(steps) {
      await signalNginx("SIGSTOP");
      await steps.hold();
      await signalNginx("SIGCONT");
    },
  },
  {
    name: "nginx-loopback",
    kind: "fault",
    tier: "front",
    async run(steps) {
      await shell(webHosts, loopbackNginx);
      await steps.hold();
      await shell(webHosts, "systemctl stop loopback; systemctl start nginx");
    },
  },
  loseHost("host-power", "kill"),
  loseHost("host-cable", "cut"),
  {
    name: "database-crash",
    kind: "fault",
    tier: "back",
    async run(steps) {
      await lab({ verb: "kill-process", node: await ownerOf(steps, "sql"), name: "postgres" });
      await steps.hold();
      // Fail counts must not add up to a failover in a later round.
      await until("sql to be online", () => groupOwner("sql"));
      await steps.command("mscs", "clear", "data");
    },
  },
  {
    name: "node-power",
    kind: "fault",
    tier: "back",
    isSlow: true,
    async run(steps) {
      const node = await ownerOf(steps, "sql");
      await lab({ verb: "kill", node });
      await steps.hold();
      await until("sql to fail over", async () => ((await groupOwner("sql")) ?? node) !== node || null);
    },
  },
  {
    name: "rule-disabled",
    kind: "planned",
    tier: "front",
    async run(steps) {
      await steps.command("wlbs", "disable", "web", "all:80", "--yes");
      await steps.hold();
      await steps.command("wlbs", "enable", "web", "all:80");
    },
  },
  {
    name: "all-drained",
    kind: "planned",
    tier: "front",
    async run(steps) {
      await steps.command("wlbs", pick(steps, ["drainstop", "stop"]), "web", "--yes");
      await steps.hold();
      await steps.command("wlbs", "start", "web");
    },
  },
  {
    name: "group-offline",
    kind: "planned",
    tier: "back",
    async run(steps) {
      await steps.command("mscs", "offline", "data:sql", "--yes");
      await steps.hold();
      await steps.command("mscs", "online", "data:sql");
    },
  },
  {
    name: "both-paused",
    kind: "planned",
    tier: "back",
    isSlow: true,
    async run(steps) {
      const nodes = ["data:db-1", "data:db-2"];
      for (const node of nodes) await steps.command("mscs", "pause", node, "--drain", "--yes");
      await steps.hold();
      for (const node of nodes) await steps.command("mscs", "resume", node);
    },
  },
  {
    name: "drain",
    kind: "move",
    tier: "front",
    async run(steps) {
      const host = `web:${pick(steps, webHosts)}`;
      await steps.command("wlbs", "drainstop", host, "--wait");
      await steps.command("wlbs", "start", host);
    },
  },
  {
    name: "drained-reboot",
    kind: "move",
    tier: "front",
    isSlow: true,
    async run(steps) {
      const node = pick(steps, webHosts);
      await steps.command("wlbs", "drainstop", `web:${node}`, "--wait");
      await rebootSlowly(node);
      await steps.hold();
      await steps.command("wlbs", "start", `web:${node}`);
    },
  },
  {
    name: "move",
    kind: "move",
    tier: "back",
    run: (steps) => steps.command("mscs", "move", `data:${pick(steps, ["sql", "queue"])}`),
  },
  {
    name: "pause",
    kind: "move",
    tier: "back",
    async run(steps) {
      const node = `data:${await ownerOf(steps, "sql")}`;
      await steps.command("mscs", "pause", node, "--drain");
      await steps.command("mscs", "resume", node, "--failback", "immediate");
    },
  },
  {
    name: "paused-reboot",
    kind: "move",
    tier: "back",
    isSlow: true,
    async run(steps) {
      const node = await ownerOf(steps, "sql");
      await steps.command("mscs", "pause", `data:${node}`, "--drain");
      await rebootSlowly(node);
      await until(`${node} to rejoin`, async () => {
        await steps.command("mscs", "resume", `data:${node}`);
        return true;
      });
    },
  },
  harmlessFront("weights", "affinity: none,", "$& weights: { web-1: 100 },"),
  harmlessFront("good-probe", "path: /healthz", "path: /whoami"),
  harmlessFront("rule-before-server", /^( +)rules:\n/m, "$&$1  later: { ports: 9000, probe: { tcp: {} } }\n"),
  deployment("harmless", "back")("empty-group", /^( +)groups:\n/m, "$&$1  later: { resources: {} }\n"),
  {
    name: "rename",
    kind: "harmless",
    tier: "front",
    async run(steps) {
      await steps.deploy(replacing(/^( +)http:/m, "$1www:"));
      await steps.deploy((yaml) => yaml);
    },
  },
  harmfulFront("wrong-port", "ports: 8081,", "ports: 8082,"),
  harmfulFront("wrong-probed-port", "ports: 80,", "ports: 81,"),
  harmfulFront("rename-wrong-probe", /http: (\{ ports: 80,.*)\/healthz/, "www: $1/nope, whenAllFail: stop"),
  harmfulFront(
    "split-wrong-probe",
    /^( +)http: \{ ports: 80,(.*)\/healthz(.*)$/m,
    '$1four: { vip: 10.77.0.100, ports: 80,$2/nope$3\n$1six: { vip: "fd77::100", ports: 80,$2/healthz$3',
  ),
  harmfulFront("wrong-probe-path", "path: /healthz", "path: /nope"),
  harmfulFront("wrong-probe-port", "path: /healthz", "$&, port: 81, whenAllFail: stop"),
  harmfulFront("wrong-first-probe", "ports: 8081,", "$& probe: { http: { path: /nope } },"),
  {
    ...deployment("harmful", "back")("wrong-data-directory", "/srv/sql/data", "/srv/sql/missing"),
    isSlow: true,
  },
];
