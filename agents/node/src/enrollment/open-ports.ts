/** Opens a role's ports in the running firewall, and in the rules that the next boot loads. */
import {
  blockedPorts,
  type Firewall,
  formatRequiredPorts,
  type RequiredPorts,
  type StoredChange,
  type Tier,
} from "@bulkhead/core/firewall";
import { formatList } from "@bulkhead/core/fleet";
import { readBootFirewall } from "../machine/boot-firewall.ts";
import { readFirewall } from "../machine/read-firewall.ts";
import { replaceFile } from "./replace-file.ts";
import { type MachineTools, type PreparationStep, succeed } from "./step.ts";

export interface WantedPorts {
  service: Tier;
  tcpPorts: readonly number[];
}

interface Gaps {
  name: string;
  closed: RequiredPorts[];
  now: string[];
  boot: StoredChange[];
}

const listOf = (closed: readonly RequiredPorts[]): string =>
  formatList([...new Set(closed.map(formatRequiredPorts))]);
const indented = (lines: readonly string[]): string => lines.map((line) => `\n      ${line}`).join("");

/** No step if the ports are open. Rejects if they could be opened only until the next boot. */
export async function firewallSteps(tools: MachineTools, wanted: WantedPorts): Promise<PreparationStep[]> {
  const { name, closed, now, boot } = await findGaps(tools, wanted, []);
  if (closed.length === 0) return [];
  const { run } = tools;
  const open = async (): Promise<string> => {
    const notes = [];
    // The files come first, so that a rejected one leaves the running rules as they are.
    for (const { command, edit } of boot)
      if (edit)
        notes.push(await replaceFile(run, { ...edit, check: (path) => succeed(run, [...edit.check, path]) }));
      else await succeed(run, ["sh", "-ec", command]);
    for (const command of now) await succeed(run, ["sh", "-ec", command]);
    const left = await findGaps(tools, wanted, pathsOf(boot));
    if (left.closed.length > 0)
      throw new Error(
        `${name} ${left.now.length > 0 ? "still blocks" : "would block, after a reboot,"} ${listOf(left.closed)}. Look for a rule of yours that denies this traffic.`,
      );
    return [`Opened ${listOf(closed)}, also after a reboot.`, ...notes].join(" ");
  };
  const stored = boot.map(({ command, edit }) =>
    edit ? `Add the rules to ${edit.path}, and keep a copy of the old file.` : command,
  );
  return [{ text: `Open ports in ${name}:${indented([...now, ...stored])}`, run: open }];
}

const pathsOf = (changes: readonly StoredChange[]): string[] =>
  changes.flatMap(({ edit }) => edit?.path ?? []);

async function findGaps(tools: MachineTools, wanted: WantedPorts, edited: readonly string[]): Promise<Gaps> {
  const gapsIn = (firewall: Firewall | null): Gaps => {
    const closed = firewall ? blockedPorts(firewall, wanted.service, wanted.tcpPorts) : [];
    if (!firewall || closed.length === 0) return { name: "", closed, now: [], boot: [] };
    const { now, boot } = firewall.changesFor(closed);
    if (boot === null)
      throw new Error(
        `The firewall, ${firewall.name}, blocks ${listOf(closed)}, and Bulkhead cannot tell which file loads its rules at boot. Add these rules to that file, run the commands, and then run this again:${indented(now)}\nNothing was changed.`,
      );
    return { name: firewall.name, closed, now, boot };
  };
  const running = gapsIn(await readFirewall(tools.run, tools.run, tools.root));
  const found = await readBootFirewall({ ...tools, alsoLoads: [...edited, ...pathsOf(running.boot)] });
  const stored = found === "unknown" ? running : gapsIn(found);
  return {
    name: running.name || stored.name,
    closed: [...running.closed, ...stored.closed],
    now: running.now,
    boot: stored.boot,
  };
}
