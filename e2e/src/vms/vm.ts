/** A virtual machine under QEMU emulation, with Debian's kernel. Needs the namespaces that `main.ts` creates. */
import { mkdirSync, readFileSync, truncateSync, writeFileSync } from "node:fs";
import { connect, type Socket } from "node:net";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Role } from "../machines/manual.ts";
import { expectSuccess } from "../machines/steps.ts";
import { data, runProgram, until } from "../system.ts";
import { imageFor } from "./images.ts";

/** Emulation is about twenty times slower than hardware. */
export const slowMs = 600_000;

const powerSwitch = join(import.meta.dirname, "files/power.sh");
/** The bridge of each NIC, by PCI slot: ens3 and ens4 serve clients, ens6 carries the tests' commands. */
const bridges = { 3: "service", 4: "service", 6: "control" };

/** Without address randomization, QEMU can reuse the code that it has translated. */
const kernelOptions =
  "root=/dev/vda ro console=ttyS0 quiet mitigations=off cryptomgr.notests norandmaps nowatchdog init_on_alloc=0 transparent_hugepage=never systemd.default_timeout_start_sec=600";

export const diskFile = (name: string): string => join(data, "../vms", `${name}.raw`);

export function createDisk(name: string, bytes: number): void {
  mkdirSync(dirname(diskFile(name)), { recursive: true });
  writeFileSync(diskFile(name), "");
  truncateSync(diskFile(name), bytes);
}

interface Hardware {
  /** Disks from `createDisk`, which VMs may share. The disk NAME appears as /dev/disk/by-id/virtio-NAME. */
  disks?: string[];
  hasWatchdog?: boolean;
}

export class Vm {
  readonly name: string;
  readonly address: string;
  readonly directory: string;
  /** The command that queries and switches the VM's power. */
  readonly power: string[];
  readonly #id: string;

  /** `host` is the last byte of the VM's IP address. */
  constructor(name: string, host: number) {
    this.name = name;
    this.address = `10.77.0.${host}`;
    this.directory = join(data, "../vms", name);
    this.power = [powerSwitch, this.directory];
    this.#id = host.toString(16).padStart(2, "0");
  }

  /** Boots a new VM and sets its host name and its address on ens3. */
  async create(role: Role, { disks = [], hasWatchdog = false }: Hardware = {}): Promise<void> {
    const image = await imageFor(role);
    const disk = join(this.directory, "disk.qcow2");
    mkdirSync(this.directory, { recursive: true });
    await expectSuccess(
      runProgram("qemu-img", ["create", "-f", "qcow2", "-F", "raw", "-b", join(image, "disk.raw"), disk]),
    );
    const args = [
      ["-accel", "tcg", "-cpu", "qemu64,+ssse3,+sse4.1,+sse4.2,+popcnt", "-m", "1024"],
      ["-nodefaults", "-display", "none", "-daemonize", "-pidfile", join(this.directory, "pid")],
      ["-kernel", join(image, "kernel"), "-initrd", join(image, "initrd")],
      ["-append", `${kernelOptions} systemd.hostname=${this.name}`],
      ["-chardev", `file,id=log,append=on,path=${this.directory}/console.log`, "-serial", "chardev:log"],
      ["-drive", `if=none,id=root,file=${disk}`, "-device", "virtio-blk-pci,drive=root,addr=8"],
      ["-device", "virtio-rng-pci,addr=7"],
      hasWatchdog ? ["-device", "i6300esb,addr=9", "-watchdog-action", "reset"] : [],
      await this.#createNics(role === "front" ? "e1000" : "virtio-net-pci"),
    ].flat();
    for (const name of disks) {
      args.push("-drive", `if=none,id=${name},format=raw,file=${diskFile(name)}`);
      args.push(
        "-device",
        `virtio-blk-pci,drive=${name},addr=${10 + disks.indexOf(name)},share-rw=on,serial=${name}`,
      );
    }
    writeFileSync(join(this.directory, "qemu-arguments"), args.join("\0"));
    await this.switchPower("on");
    await this.booted();
    if (hasWatchdog) await this.#stopExampleCluster();
    await this.sh(`echo ${this.name} > /etc/hostname; echo 127.0.1.1 ${this.name} >> /etc/hosts`);
    await this.write("/etc/systemd/network/service.network", this.networkOn("ens3"));
    await this.sh("networkctl reload; sync");
  }

  /** The image boots with the packages' example cluster, whose watchdog timeout is too short for emulation. */
  async #stopExampleCluster(): Promise<void> {
    // If pacemakerd 2.1.5 is stopped before sbd has let it start its daemons, it never exits.
    const isPastStart = "pidof pacemaker-controld || ! systemctl is-active pacemaker";
    await until(`the example cluster on ${this.name}`, () => this.sh(isPastStart), slowMs);
    await this.sh("systemctl stop pacemaker; systemctl stop corosync");
  }

  async #createNics(model: string): Promise<string[]> {
    const args: string[] = [];
    for (const [slot, bridge] of Object.entries(bridges)) {
      const tap = `${this.name}-${slot}`;
      // An earlier test file may have had a VM of this name.
      await runProgram("ip", ["link", "delete", tap]);
      await expectSuccess(runProgram("ip", ["tuntap", "add", tap, "mode", "tap", "vnet_hdr"]));
      await expectSuccess(runProgram("ip", ["link", "set", tap, "master", bridge, "up"]));
      args.push("-netdev", `tap,id=nic${slot},ifname=${tap},script=no,downscript=no`);
      args.push(
        "-device",
        `${model},netdev=nic${slot},addr=${slot},romfile=,mac=52:54:00:00:1${slot}:${this.#id}`,
      );
    }
    return args;
  }

  /** A systemd-networkd file that assigns the VM's address to an interface. */
  networkOn(name: string): string {
    return `[Match]\nName=${name}\n[Network]\nAddress=${this.address}/24\nGateway=10.77.0.200\n`;
  }

  /** Switching off is a power cut: data that the guest has not synced is lost. */
  async switchPower(to: "on" | "off"): Promise<void> {
    await expectSuccess(runProgram("sh", [...this.power, "set", "power", to === "on" ? "1" : "0"]));
  }

  /** The QEMU process, which changes with every power cycle. */
  get pid(): number {
    return Number(readFileSync(join(this.directory, "pid"), "utf8"));
  }

  /** Stalls the whole VM, as a hypervisor does during a snapshot or a migration. */
  async pause(ms: number): Promise<void> {
    const { pid } = this;
    process.kill(pid, "SIGSTOP");
    await sleep(ms);
    process.kill(pid, "SIGCONT");
  }

  /** Resolves with the ID of the current boot once it has finished and is not `earlier`. */
  booted(earlier = ""): Promise<string> {
    const script =
      "[[ $(systemctl is-system-running --wait) =~ running|degraded ]] && cat /proc/sys/kernel/random/boot_id";
    return until(
      `${this.name} to boot`,
      async () => {
        const id = await this.sh(script);
        return id === earlier ? null : id;
      },
      slowMs,
    );
  }

  async write(file: string, content: string): Promise<void> {
    await this.sh(`base64 -d > ${file} <<< ${Buffer.from(content).toString("base64")}`);
  }

  /** Unplugs or plugs in the cables to the clients, the peer and the witness. */
  async setConnected(isConnected: boolean): Promise<void> {
    for (const slot of [3, 4]) {
      const bridge = isConnected ? ["master", "service"] : ["nomaster"];
      await expectSuccess(runProgram("ip", ["link", "set", `${this.name}-${slot}`, ...bridge]));
    }
  }

  /** Resolves once the VM has booted again, with the time (`performance.now`) at which the current boot last ran a program. */
  lastSignOfLife(): Promise<number> {
    return new Promise((resolve) => {
      let seenAt = Number.NaN;
      const socket = this.#connect();
      socket.write("while echo; do read -t 0.25; done\n");
      socket.on("data", () => {
        seenAt = performance.now();
      });
      // The next boot resets the connection, or the keepalive times out.
      socket.on("error", () => undefined);
      socket.on("close", () => resolve(seenAt));
    });
  }

  #connect(): Socket {
    const host = `fe80::5054:ff:fe00:16${this.#id}%control`;
    return connect({ host, port: 2222, keepAlive: true, keepAliveInitialDelay: 5000 });
  }

  /** Runs a bash script as root and resolves with its output. Rejects if a command fails. */
  sh(script: string): Promise<string> {
    return new Promise((resolve, reject) => {
      const socket = this.#connect();
      let output = "";
      socket.setEncoding("utf8");
      socket.write(`(set -e -o pipefail\n${script}\n) </dev/null; echo "exit code $?"; exit\n`);
      socket.on("data", (text: string) => {
        output += text;
      });
      socket.on("error", reject);
      socket.on("close", () => {
        const [, printed] = /^(.*)exit code 0\n$/s.exec(output) ?? [];
        if (printed === undefined) reject(new Error(`On ${this.name}: ${script}\n${output}`));
        else resolve(printed.trim());
      });
    });
  }
}
