/** The site that `bulkhead init` proposes, on bare Debian machines and with the controller's package. */
import { afterAll, beforeAll, beforeEach, expect } from "vitest";
import { owner, waitForHealthyPair } from "../fleet.ts";
import { keepJournalsOnFailure } from "../journals.ts";
import type { Background } from "../machines/background.ts";
import { bareSystem } from "../machines/bare-system.ts";
import { front, pair, sh, witness } from "../machines/first-site.ts";
import { buildPackage, enrollAsPrinted, installController } from "../machines/installed.ts";
import { bootOnly, setUpWebServer, startMachines, waitUntilOnline } from "../machines/steps.ts";
import { addShop } from "../replicated/admin.ts";
import { inNodeWith, installed, until, vip } from "../system.ts";

export const controller = "web-3";
/** The lab's clients expect the database here. */
export const address = "10.77.0.50";
export const secondPair = ["db-3", "db-4"];

interface Typing {
  answers?: string[];
  exitCode?: number;
}

/** Runs a command line on the controller's machine, and returns all that it printed. */
export async function typed(line: string, { answers = [], exitCode = 0 }: Typing = {}): Promise<string> {
  const input = answers.map((answer) => `${answer}\n`).join("");
  const argv = ["sh", "-c", `cd && { ${line}; } 2>&1`];
  const { code, stdout } = await inNodeWith(installed.node ?? controller, argv, {
    input,
    timeoutMs: 500_000,
  });
  console.log(`$ ${line}\n${stdout}`);
  expect(code, stdout).toBe(exitCode);
  return stdout;
}

export function printed(output: string, pattern: RegExp): string {
  expect(output).toMatch(pattern);
  return pattern.exec(output)?.[0] ?? "";
}

interface Machines {
  hasSecondPair?: boolean;
  enrollsSecondPair?: boolean;
  /** Debian 12, with the packages for its upgrade. */
  isOld?: boolean;
}

/** Enrolls the machines before the file's tests, and deploys nothing. */
export function useMachines({
  hasSecondPair = false,
  enrollsSecondPair = hasSecondPair,
  isOld = false,
}: Machines = {}): {
  packageFile: string;
} {
  const built = { packageFile: "" };
  let machines: Background | undefined;
  const databases = enrollsSecondPair ? [...pair, ...secondPair] : pair;
  const roles = { front, postgresql: databases, witness: [witness] };
  async function boot(): Promise<void> {
    const system = await (isOld
      ? bareSystem("bookworm", [], { canUpgrade: true })
      : bareSystem("trixie", ["patroni etcd-server python3-etcd"]));
    machines = startMachines("--system", system, "--pairs", hasSecondPair ? "two" : "one");
    await bootOnly(machines, [...Object.values(roles).flat(), controller]);
  }
  beforeAll(async () => {
    const [file] = await Promise.all([buildPackage(undefined, false), boot()]);
    installed.node = controller;
    built.packageFile = file;
    await Promise.all([
      installController(controller, file),
      ...front.map(setUpWebServer),
      sh("client", "apt-get install --no-install-recommends postgresql"),
    ]);
    await Promise.all(
      Object.entries(roles).flatMap(([role, nodes]) =>
        nodes.map((node) => enrollAsPrinted(controller, node, role)),
      ),
    );
    await waitUntilOnline(Object.values(roles).flat());
  });
  beforeEach(keepJournalsOnFailure);
  afterAll(() => machines?.stop());
  return built;
}

/** Accepts what `init` proposes, and returns its output. */
export async function init(flags = "--no-backup"): Promise<string> {
  const answers = ["", "", vip, "y", "2", pair.join(" "), witness, address, "n", "yes"];
  const output = await typed(`bulkhead init ${flags}`, { answers });
  await waitForHealthyPair();
  return output;
}

export const openShop = async (): Promise<void> => addShop(await until("a primary", owner));

/** Applies an edited export, as an admin would. */
export async function applyEdit(edit: (yaml: string) => string, typing: Typing = {}): Promise<string> {
  const node = installed.node ?? controller;
  await sh(node, "cat >/root/fleet.yaml", edit(await sh(node, "bulkhead export")));
  return typed("bulkhead apply -f fleet.yaml --yes", typing);
}
