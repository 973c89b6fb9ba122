/** Injects every fault for which core's table claims something about a kind of service. */
import { cellOf, type Fault, type Outcome, type ServiceKind } from "@bulkhead/core/doctor/coverage";
import { beforeEach, expect, it, onTestFinished } from "vitest";
import { groupOwner, pairView, snapshot } from "../fleet.ts";
import { keepJournalsOnFailure } from "../journals.ts";
import { sh } from "../replicated/pair.ts";
import { bulkhead, inNode, lab, until } from "../system.ts";
import { waitUntilChecked } from "../truth/path-faults.ts";
import { type Client, follow, shown, waitUntilHealthy } from "./judge.ts";

export interface Subject extends Client {
  kind: ServiceKind;
  /** The name of its processes. */
  program: string;
  disk: string;
  /** Scripts for its node, if it is not a process that can be killed, or if no pair restarts it. */
  kill?: string;
  restart?: string;
  /** Deploys a probe that makes it answer. */
  addProbe?(): Promise<void>;
  /** The faults that the table's notes exclude for this server. */
  except?: Fault[];
}

export function losePackets(percent: number, device = "eth0"): string {
  const chain = (hook: string): string =>
    `chain ${hook}_loss { type filter hook ${hook} device ${device} priority -500; numgen random mod 100 < ${percent} drop; };`;
  return `nft 'table netdev cable { ${chain("ingress")} ${chain("egress")} }'`;
}
export const repairLink = "nft delete table netdev cable";

/** The script that causes each fault, and the one that ends it. */
function scriptsOf({ program, disk, kill, restart = "" }: Subject): Record<Fault, [string, string]> {
  return {
    dead: [kill ?? `pkill -KILL -x ${program}`, restart],
    hung: [`pkill -STOP -x ${program}`, `pkill -CONT -x ${program}`],
    "stalled disk": [`fsfreeze --freeze ${disk}`, `fsfreeze --unfreeze ${disk}`],
    "full disk": ["true", ""],
    "lossy link": [losePackets(20), repairLink],
    "replaced code": [
      `file=$(readlink /proc/$(pgrep -o -x ${program})/exe); cp -a $file $file.new; mv $file.new $file`,
      restart,
    ],
  };
}

const problemCodes: Partial<Record<Fault, string>> = {
  "stalled disk": "disk-stalled",
  "full disk": "disk-nearly-full",
  "replaced code": "server-outdated",
};

const hasProblem = async (code: string | undefined, node: string): Promise<boolean> =>
  (await snapshot()).problems.some((one) => one.code === code && one.nodes.includes(node));

export async function nodeOf({ kind, service }: Pick<Subject, "kind" | "service">): Promise<string> {
  return kind === "portRule"
    ? "web-1"
    : await until(`${service} to have an owner`, () => groupOwner(service.replace(/.*\//, "")));
}

/** A resource on trial is not restarted. */
export async function waitForTrials(): Promise<void> {
  const isEstablished = async () =>
    (await pairView())?.groups.every(({ resources }) => resources.every(({ trial }) => !trial)) || null;
  await until("the trial to end", isEstablished, 120_000);
}

export async function inject(subject: Subject, fault: Fault, outcome: Outcome): Promise<void> {
  const { kind, service, disk, program } = subject;
  const node = await nodeOf(subject);
  const [cause, repair] = scriptsOf(subject)[fault];
  if (fault === "lossy link") await waitUntilChecked(service);
  // A full disk can end a server: Redis exits if its log needs another block.
  if (outcome === "recovered" || fault === "full disk") await waitForTrials();
  onTestFinished(async () => {
    await inNode(node, ["sh", "-c", repair]);
    await lab({ verb: "heal", node });
    await bulkhead(
      "mscs",
      ...(fault === "replaced code" && repair === "" ? ["restart", service] : ["clear", "data"]),
    );
    await expect.poll(() => hasProblem(problemCodes[fault], node), { timeout: 60_000 }).toBe(false);
  });
  await (fault === "full disk" ? lab({ verb: "fill", node, path: disk }) : sh(node, cause));
  // These faults let some requests pass, so only a node without clients proves a recovery.
  const isPartial = fault === "lossy link" || fault === "full disk";
  const seconds = await follow(subject, async (wasServed) => {
    const { state, affectsClients } = await shown(subject);
    if (outcome === "recovered")
      return (
        wasServed &&
        !affectsClients &&
        (!isPartial || (kind === "portRule" ? state !== "up" : (await nodeOf(subject)) !== node))
      );
    const isOnlyProblem = fault === "replaced code" || (kind === "portRule" && fault !== "dead");
    return isOnlyProblem ? await hasProblem(problemCodes[fault], node) : affectsClients;
  });
  console.log(
    `${kind} (${program}), ${fault}: ${outcome} after ${seconds} s. ${(await shown(subject)).reason}`,
  );
}

/** A stalled disk needs no restart and comes first, because a new resource is still on trial. */
const order: Fault[] = ["stalled disk", "full disk", "lossy link", "dead", "replaced code", "hung"];

/** `more` adds tests that run before the subject gets its probe. */
export function testCells(subject: Subject, more?: () => void): void {
  const cells = order.flatMap((fault) => {
    const [plain, probed] = cellOf(subject.kind, fault) ?? [];
    return plain && probed && !subject.except?.includes(fault) ? [{ fault, plain, probed }] : [];
  });
  beforeEach(keepJournalsOnFailure);
  beforeEach(() => waitUntilHealthy(subject));
  for (const { fault, plain } of cells)
    if (plain !== "not detected") it(`${fault}: ${plain}`, () => inject(subject, fault, plain));
  more?.();
  const improved = cells.filter(({ plain, probed }) => plain !== probed);
  for (const [position, { fault, probed }] of improved.entries())
    it(`${fault}, with a probe: ${probed}`, async () => {
      if (position === 0) await subject.addProbe?.();
      await waitUntilHealthy(subject);
      await inject(subject, fault, probed);
    });
}

export const database = {
  service: "data/sql",
  program: "postgres",
  request: `psql -X -h 10.77.0.50 -U shop -c "INSERT INTO visits VALUES ('coverage', 1) ON CONFLICT (host) DO UPDATE SET count = 2"`,
};
