/**
 * Keeps large receive offload (LRO) off while this host may forward frames. A frame that the NIC has merged is too large to be sent on. The
 * kernel turns LRO off for a router or a bridge, but not for forwarding by nftables.
 */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { errorText, isRecord } from "@bulkhead/core/fleet";
import { type Parsed, parsed, unreadable } from "@bulkhead/protocol";
import {
  adjacentInterfaces,
  createSerialQueue,
  createStateFile,
  type ModuleContext,
  netDevices,
  nicsOf,
  type RunCommand,
  readLro,
  type StateFile,
  setLro,
  thisBoot,
} from "@bulkhead/runtime";

/** A bond can get another NIC, and a network manager or a driver's reset can turn LRO on again. */
const recheckMs = 30_000;

/** The NICs on which the agent has turned LRO off, by index, which survives a renaming. A reboot resets them all. */
interface Changed {
  bootId: string;
  indexes: number[];
}

interface OffloadSystem {
  run: RunCommand;
  /** The directory that has `sys` and `proc`. */
  root: string;
}

export class Offloads {
  readonly #context: Pick<ModuleContext, "clock" | "log">;
  readonly #system: OffloadSystem;
  readonly #devices: string;
  readonly #file: StateFile<Changed>;
  readonly #queue = createSerialQueue();
  readonly #changed: Set<number>;
  /** Each failure is logged once. */
  readonly #failed = new Set<string>();
  #check: { device: string | null; atMs: number; done: Promise<void> } | null = null;

  constructor(context: Pick<ModuleContext, "clock" | "log" | "stateDir">, system: OffloadSystem) {
    this.#context = context;
    this.#system = system;
    this.#devices = join(system.root, netDevices);
    this.#file = createStateFile(join(context.stateDir, "offloads.json"), parseChanged);
    const entry = this.#file.read();
    const found = entry.kind === "good" ? entry.value : entry.kind === "torn" ? entry.lastGood : null;
    this.#changed = new Set(found && found.bootId === thisBoot().bootId ? found.indexes : []);
  }

  /** `device` is the interface on which this host may forward, or null. Cheap to call often. Never rejects. */
  use(device: string | null): Promise<void> {
    const atMs = this.#context.clock.monotonicMs();
    if (this.#check?.device === device && atMs - this.#check.atMs < recheckMs) return this.#check.done;
    const done = this.#queue
      .run(() => this.#reconcile(device === null ? [] : nicsOf(device, this.#devices)))
      .catch((error: unknown) =>
        this.#context.log.warn({ problem: errorText(error) }, "could not check large receive offload"),
      );
    this.#check = { device, atMs, done };
    return done;
  }

  async #reconcile(nics: readonly string[]): Promise<void> {
    const { run } = this.#system;
    // All are read first, because the kernel passes a change on to the NICs below.
    const merging: string[] = [];
    for (const nic of nics) if (await readLro(run, nic)) merging.push(nic);
    if (merging.length > 0) {
      for (const nic of merging) this.#changed.add(this.#indexOf(nic));
      this.#save();
    }
    for (const nic of merging) await this.#set(nic, "off");
    const needed = new Set(nics.map((nic) => this.#indexOf(nic)));
    for (const index of [...this.#changed].filter((each) => !needed.has(each))) {
      const nic = readdirSync(this.#devices).find((name) => this.#indexOf(name) === index);
      if (nic !== undefined && !this.#kernelForwards(nic)) await this.#set(nic, "on");
      this.#changed.delete(index);
      this.#save();
    }
    if (nics.length === 0 && existsSync(this.#file.path)) this.#file.remove();
  }

  async #set(nic: string, state: "on" | "off"): Promise<void> {
    const { log } = this.#context;
    const key = `${nic} ${state}`;
    if (await setLro(this.#system.run, nic, state)) {
      this.#failed.delete(key);
      log.info({ nic }, `turned large receive offload ${state}`);
    } else if (!this.#failed.has(key)) {
      this.#failed.add(key);
      log.warn({ nic }, `could not turn large receive offload ${state}`);
    }
  }

  /** Then LRO must stay off for another program, such as Docker. */
  #kernelForwards(name: string): boolean {
    const setting = (family: string): string =>
      textOf(join(this.#system.root, `proc/sys/net/${family}/conf/${name}/forwarding`));
    return (
      existsSync(join(this.#devices, name, "brport")) ||
      ["ipv4", "ipv6"].some((family) => Number(setting(family)) > 0) ||
      adjacentInterfaces(name, "upper", this.#devices).some((upper) => this.#kernelForwards(upper))
    );
  }

  #indexOf(name: string): number {
    return Number(textOf(join(this.#devices, name, "ifindex")));
  }

  /** A full disk must not keep LRO on. */
  #save(): void {
    try {
      this.#file.write({ bootId: thisBoot().bootId, indexes: [...this.#changed] });
    } catch (error) {
      this.#context.log.warn({ problem: errorText(error) }, "could not record the changed offloads");
    }
  }
}

const textOf = (path: string): string => (existsSync(path) ? readFileSync(path, "utf8") : "");

function parseChanged(value: unknown): Parsed<Changed> {
  const { bootId, indexes } = isRecord(value) ? value : {};
  return typeof bootId === "string" && Array.isArray(indexes) && indexes.every(Number.isSafeInteger)
    ? parsed({ bootId, indexes })
    : unreadable("unknown fields");
}
