/** One boot of a machine, with its own network, processes and /run. Only /run/disk survives it. */
import { type ChildProcessWithoutNullStreams, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, mkdirSync, openSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { connectJsonLines } from "../json-lines.ts";
import { sh } from "../namespaces.ts";
import { serviceNode } from "../service-node.ts";
import { hasIpvs, onIpvsKernel } from "./ipvs-kernel.ts";
import { addressOf, machineNames, type Name, type Software, vip } from "./types.ts";

const scripts = {
  check: '[ -z "$2" ] || sleep "$2"; [ ! -e "/run/$1.fails" ]',
  // Leaves out the priority, which keepalived passes last.
  hook: "echo $1 $2 $3 >> /run/disk/hooks",
  "stop-keepalived": "killall keepalived",
  "check-or-stop": '/run/check "$1" || killall keepalived; exit 0',
};

const serviceProgram = join(import.meta.dirname, "service-program.mjs");

export const diskOf = (name: Name): string => `/run/${name}.disk`;

export class Machine {
  readonly #name: Name;
  #init = 0;

  constructor(name: Name) {
    this.#name = name;
  }

  async boot(software: Software): Promise<void> {
    const isFirstBoot = this.#init === 0;
    await this.#createNamespaces();
    this.#connect();
    this.startWorker();
    // The pipe holds back the next command until the service listens.
    const service = /[xy]/.test(this.#name)
      ? ":"
      : `('${process.execPath}' '${serviceProgram}' ${this.#name} &) | read line`;
    if (software.kind === "keepalived") return this.#startKeepalived(software.config, service);
    await once(this.#spawn(["sh", "-c", service]), "exit");
    if (software.kind === "real server")
      this.run(`sysctl -q net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2
        ip addr add ${vip}/32 dev lo`);
    if (software.kind === "agent") {
      const args = [software.program, this.#name, JSON.stringify(software.policy), "/run/disk"];
      const ask = connectJsonLines(this.#spawn(["setsid", ...serviceNode(), ...args]), () => undefined);
      // An imported host waits for the switch, which starts it once.
      await ask({ verb: isFirstBoot ? "wlbs.start" : "wlbs.query" });
    }
  }

  /** As in a power cut, no program gets to react. */
  die(): void {
    // Keeps the interfaces until they are deleted, so that the next boot can reuse their names.
    const network = openSync(`/proc/${this.#init}/ns/net`, "r");
    process.kill(this.#init, "SIGKILL");
    sh(`ip link del ${this.#name}-eth0; ip link del ${this.#name}-eth1`);
    closeSync(network);
  }

  startWorker(): void {
    this.#spawn(["/run/worker", "3600"]);
  }

  run(command: string): void {
    execFileSync("nsenter", [...this.#entering(), "sh", "-ec", command]);
  }

  #startKeepalived(config: string, service: string): Promise<void> {
    writeFileSync(join(diskOf(this.#name), "keepalived.conf"), config);
    const commands = `${service}; keepalived -n -l -G -f /run/disk/keepalived.conf 2>&1`;
    const needsKernel = config.includes("virtual_server") && !hasIpvs;
    const child = this.#spawn([
      "sh",
      "-ec",
      needsKernel ? onIpvsKernel(commands, addressOf(this.#name)) : commands,
    ]);
    return new Promise((resolve, reject) => {
      child.on("exit", () => reject(new Error("keepalived did not start.")));
      createInterface({ input: child.stdout }).on("line", (line) => {
        process.stderr.write(`${this.#name}: ${line}\n`);
        if (line.includes("Starting VRRP child")) resolve();
      });
    });
  }

  async #createNamespaces(): Promise<void> {
    const run = `/run/${this.#name}`;
    rmSync(run, { recursive: true, force: true });
    for (const directory of [`${run}/disk`, diskOf(this.#name)]) mkdirSync(directory, { recursive: true });
    for (const [name, text] of Object.entries(scripts))
      writeFileSync(join(run, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
    const init = `mount -t sysfs none /sys; mount --bind ${diskOf(this.#name)} ${run}/disk; mount --rbind ${run} /run
      cp /bin/sleep /run/worker; echo ready; sleep 3600 & wait`;
    const { pid, stdout } = spawn("unshare", ["-mnpf", "--mount-proc", "sh", "-ec", init]);
    await once(stdout, "data");
    this.#init = Number(sh(`pgrep -P ${pid}`));
  }

  /** eth0 is on the clients' bridge. eth1 only has a link. */
  #connect(): void {
    const name = this.#name;
    const number = machineNames.indexOf(name) + 1;
    sh(`ip link add ${name}-eth0 up master br0 type veth peer eth0 address 02:00:00:00:00:0${number} netns ${this.#init}
      ip link add ${name}-eth1 up type veth peer eth1 netns ${this.#init}`);
    this.run(`sysctl -q net.ipv6.conf.eth0.accept_dad=0
      for link in lo eth0 eth1; do ip link set $link up; done
      ip addr add ${addressOf(name)}/24 dev eth0; ip addr add fd20::${number}/64 dev eth0
      ip route add default via 10.20.0.254
      until grep -q up /sys/class/net/eth0/operstate && grep -q up /sys/class/net/eth1/operstate; do sleep 0.1; done`);
  }

  #entering(): string[] {
    return ["-t", String(this.#init), "-m", "-n", "-p"];
  }

  #spawn(argv: readonly string[]): ChildProcessWithoutNullStreams {
    const child = spawn("nsenter", [...this.#entering(), ...argv]);
    child.stderr.on("data", (text) => process.stderr.write(`${this.#name}: ${text}`));
    return child;
  }
}
