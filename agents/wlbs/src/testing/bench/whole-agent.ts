/** Runs a built agent as on a node: enrolled, connected to a controller, and with its own processes and files. */

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { NodePolicy } from "@bulkhead/core/plan";
import type { WlbsStatus } from "@bulkhead/core/wlbs";
import { sh } from "../namespaces.ts";
import { serviceNode } from "../service-node.ts";
import { type Namespace, start } from "./network.ts";
import { cpuS, processTree } from "./processes.ts";

const controllerProgram = fileURLToPath(
  new URL("../../../../node/src/testing/controller-program.ts", import.meta.url),
);

/** The agent watches disks and old code only with its real paths. Pacemaker's units, which a front host refuses, are hidden. */
const boot = `
  mount -t tmpfs tmpfs "$1"; mkdir "$1/changes" "$1/work"
  mount -t overlay overlay -o "lowerdir=/etc,upperdir=$1/changes,workdir=$1/work" /etc
  for path in /run /var/lib /etc/systemd/system; do mkdir -p $path; mount -t tmpfs tmpfs $path; done
  echo 0123456789abcdef0123456789abcdef >/etc/machine-id
  url=$2 token=$3; shift 3
  "$@" enrol --controller "$url" --token-file "$token" >/dev/null
  BULKHEAD_LOG=error exec "$@" run`;

export interface WholeAgent {
  /** The last full report. Rejects if one of the controller's commands has failed. */
  status(): Promise<WlbsStatus | undefined>;
  /** The CPU seconds that the agent and its programs have used. */
  cpuS(): number;
  /** The processes and threads that it has started. */
  started(): number;
  stop(): void;
}

interface WholeAgentOptions {
  /** The directory with `agent.mjs`. */
  build: string;
  policy: NodePolicy;
  work: string;
}

/** The node has the name of its namespace. */
export async function startWholeAgent(
  namespace: Namespace,
  { build, policy, work }: WholeAgentOptions,
): Promise<WholeAgent> {
  const ready = Promise.withResolvers<Record<string, unknown>>();
  const words = [process.execPath, controllerProgram, namespace.name, JSON.stringify(policy)];
  const controller = start(namespace, words, ready.resolve);
  void controller.exited.then(() => ready.reject(new Error("The controller exited before it was ready.")));
  const { url, token } = await ready.promise;
  const [files, tokenFile] = [join(work, namespace.name), join(work, `${namespace.name}.token`)];
  mkdirSync(files);
  writeFileSync(tokenFile, String(token), { mode: 0o600 });
  const shell = ["unshare", "--pid", "--fork", "--kill-child", "--mount-proc", "sh", "-ec", boot, "-"];
  const agent = [...serviceNode(), join(build, "agent.mjs")];
  const machine = start(namespace, [...shell, files, String(url), tokenFile, ...agent]);
  let ownShells = 0;
  return {
    async status() {
      const { status, failed } = await controller.ask({});
      if (failed) throw new Error(`A command failed on ${namespace.name}: ${JSON.stringify(failed)}`);
      return (status as { wlbs?: WlbsStatus } | undefined)?.wlbs;
    },
    cpuS: () => cpuS([machine.pid]),
    // A PID namespace numbers its processes consecutively.
    started: () => Number(sh(`nsenter -t ${processTree(machine.pid)[1]} -p sh -c 'echo $$'`)) - ++ownShells,
    stop() {
      controller.kill("SIGKILL");
      machine.kill("SIGKILL");
    },
  };
}
