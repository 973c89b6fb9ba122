/**
 * Two nodes of replicated PostgreSQL in namespaces, with real servers. The test makes Pacemaker's calls, and files hold its
 * attributes. A third namespace has their switch, and the address of the witness and the clients.
 */
import { type ChildProcess, execFile, spawn } from "node:child_process";
import { appendFileSync, existsSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import { joinScript } from "../join-script.ts";
import { shellProgram } from "./ocf-agent.ts";

const versions = "/usr/lib/postgresql";
const [version] = existsSync(versions) ? readdirSync(versions) : [];
/** The variable names the programs of another version. */
const programs = process.env["BULKHEAD_TEST_POSTGRES"] ?? `${versions}/${version}/bin`;
const watcher = fileURLToPath(import.meta.resolve("@bulkhead/agent-postgresql/testing/rest-watcher-program"));

export const canRunNodes: boolean =
  process.getuid?.() === 0 && version !== undefined && existsSync("/etc/corosync");

interface Result {
  code: number;
  output: string;
}

export interface ReplicatedNode {
  call(action: string, env?: Record<string, string>): Promise<Result>;
  /** Runs a script as postgres in the node's directory, and resolves with its output. */
  admin(script: string): Promise<string>;
  attribute(name: string): string;
  /** Its promotion score; empty if it has none. */
  score(): string;
  /** Kills its processes, and removes what a reboot would. */
  losePower(): Promise<void>;
  /** Sets a parameter of the resource for all later calls. */
  configure(name: string, value: string): void;
  /** Leaves the request of an admin's command for the next check. */
  request(verb: string): void;
  /** Starts the agent's watcher. From then on, Pacemaker's log is in use, so the checks can rest. */
  startWatcher(): ChildProcess;
  /** How often the checks have queried an attribute. */
  queries(): number;
}

export interface ReplicatedNodes {
  first: ReplicatedNode;
  second: ReplicatedNode;
  /** The third machine, on which a test can run a server of its own. */
  outside: Pick<ReplicatedNode, "admin">;
  /** The directory of the nodes' files. Its name, followed by `-1` to `-3`, names the namespaces. */
  home: string;
  /** Ends or restores the contact between the nodes. Both still reach the third machine. */
  split(isSplit: boolean): Promise<void>;
  end(): Promise<void>;
}

export function sh(script: string, env: Record<string, string> = {}): Promise<Result> {
  return new Promise((resolve) => {
    const options = { cwd: "/", env: { PATH: "/usr/sbin:/usr/bin:/sbin:/bin", ...env } };
    const child = execFile("sh", ["-ec", script], options, (_, stdout, stderr) =>
      resolve({ code: child.exitCode ?? -1, output: `${stdout}${stderr}`.trim() }),
    );
  });
}

const attributeProgram = `cd "$ATTRIBUTES"
for word; do
  case $last in --name) name=$word ;; --node) only=$word ;; --update) echo "$word" >"$NODE"; mv "$NODE" "$name@$NODE" ;; esac
  last=$word
done
case "$*" in
  *--update*) echo "$*" >>log ;;
  *--delete*) rm -f "$name@$NODE"; echo "$*" >>log ;;
  *--query*) printf . >>"queries-$NODE"; [ ! -e split ] || only=$NODE; for file in "$name"@\${only:-*}; do [ -e "$file" ] || exit 78; echo "host=\\"\${file#*@}\\" value=\\"$(cat "$file")\\""; done ;;
esac`;

/** The joined agent, as it is shipped, except that an unset variable is an error and that background jobs log theirs. */
function writeAgent(home: string): void {
  const script = joinScript(join(import.meta.dirname, "../../ocf"), "replicated-postgresql")
    .replace("\n", "\nset -u\n")
    .replaceAll("</dev/null >/dev/null 2>&1 &", `</dev/null >/dev/null 2>>${home}/errors &`);
  writeFileSync(`${home}/agent`, script, { mode: 0o755 });
  writeFileSync(`${home}/errors`, "");
}

/** The error of a subshell doesn't always reach the exit code. These are the words of dash and of bash. */
function rejectUnsetVariables(output: string): void {
  const error = /.*: (parameter not set|unbound variable)$/m.exec(output)?.[0];
  if (error !== undefined) throw new Error(error);
}

function nodeIn(home: string, number: number): ReplicatedNode {
  const [name, directory] = [`db-${number}`, `${home}/${number}`];
  // Both nodes see their own directory at the same path, which tablespaces need.
  const enter = `ip netns exec ${basename(home)}-${number} sh -ec 'mount --bind ${directory} $0; cd $0; exec "$@"' ${home}/node`;
  const env = {
    PATH: `${home}/bin:${programs}:/usr/sbin:/usr/bin:/sbin:/bin`,
    NODE: name,
    AGENT: `${home}/agent`,
    ATTRIBUTES: `${home}/attributes`,
    HA_RSCTMP: `${directory}/run`,
    OCF_RESOURCE_INSTANCE: "sql.db",
    OCF_RESKEY_CRM_meta_on_node: name,
    OCF_RESKEY_CRM_meta_interval: "1000",
    OCF_RESKEY_CRM_meta_timeout: "120000",
    OCF_RESKEY_data_directory: `${home}/node/data`,
    OCF_RESKEY_program_directory: programs,
    OCF_RESKEY_socket_directory: directory,
    PGHOST: directory,
    BULKHEAD_DECLARED_DIRECTORY: `${home}/node/declared`,
    PCMK_logfile: `${home}/attributes/log`,
  };
  const mounts = `mount --bind ${home}/corosync /etc/corosync; mount --bind ${directory} /var/log; mount --bind ${directory} /var/lib/corosync`;
  let openLog = ":";
  const attribute = (title: string): string => {
    const file = `${env.ATTRIBUTES}/${title}-sql.db@${name}`;
    return existsSync(file) ? readFileSync(file, "utf8").trim() : "";
  };
  return {
    async call(action, more = {}) {
      const command = `${enter} sh -ec '${mounts}; ${openLog}; printf %s "\${CALLER:-sh}" >/proc/self/comm; "$AGENT" ${action}; exit'`;
      const result = await sh(command, { ...env, ...more });
      rejectUnsetVariables(`${result.output}\n${readFileSync(`${home}/errors`, "utf8")}`);
      return result;
    },
    startWatcher() {
      openLog = 'exec 7>>"$PCMK_logfile"';
      const command = `exec ${enter} sh -ec '${mounts}; exec "$@"' sh ${process.execPath} ${watcher} ${directory}`;
      return spawn("sh", ["-ec", command], { env, stdio: ["ignore", "inherit", "inherit"] });
    },
    queries: () => readFileSync(`${env.ATTRIBUTES}/queries-${name}`).length,
    async admin(script) {
      const user = "setpriv --reuid postgres --regid postgres --init-groups";
      return (await sh(`${enter} ${user} sh -ec "$SCRIPT"`, { ...env, SCRIPT: script })).output;
    },
    configure: (parameter, value) => void Object.assign(env, { [`OCF_RESKEY_${parameter}`]: value }),
    request(verb) {
      writeFileSync(`${env.ATTRIBUTES}/bulkhead-request-sql.db@${name}`, verb);
      appendFileSync(env.PCMK_logfile, `${verb}\n`);
    },
    attribute: (kind) => attribute(`bulkhead-${kind}`),
    score: () => attribute("master"),
    async losePower() {
      const processes = `ip netns pids ${basename(home)}-${number}`;
      const { code, output } = await sh(`for round in $(seq 500); do
          pids=$(${processes}); [ -n "$pids" ] || break; kill -KILL $pids 2>/dev/null || :; sleep 0.02
        done
        [ -z "$pids" ]; rm -rf ${env.HA_RSCTMP} ${env.ATTRIBUTES}/*@${name}`);
      if (code !== 0) throw new Error(output);
    },
  };
}

export async function replicatedNodes(): Promise<ReplicatedNodes> {
  const home = mkdtempSync("/var/tmp/bulkhead-pg-");
  const space = basename(home);
  writeAgent(home);
  await shellProgram(home, "bin/attrd_updater", attributeProgram);
  // The worst case: in a split, both nodes believe that they have quorum.
  await shellProgram(home, "bin/corosync-quorumtool", "echo 'Nodes:  1'; echo 'Quorate:  Yes'");
  for (const name of ["crm_mon", "logger"]) await shellProgram(home, `bin/${name}`, "");
  const { code, output } =
    await sh(`cd ${home}; chmod 755 .; mkdir attributes corosync node; install -d -o postgres 3; echo ${space} >corosync/authkey
    for n in 1 2 3; do ip netns add ${space}-$n; done
    printf '%s\\n' "link add eth0 type bridge" "addr add 10.0.0.3/24 dev eth0" "link set eth0 up" | ip -n ${space}-3 -batch -
    printf '%s\\n' 'cluster_name: data' 'host: 10.0.0.3' >corosync/corosync.conf
    for n in 1 2; do
      ip -n ${space}-3 link add port$n up master eth0 type veth peer name eth0 netns ${space}-$n
      install -d -o postgres $n $n/postgresql
      printf 'node {\\nname: db-%s\\nring0_addr: 10.0.0.%s\\n}\\n' $n $n >>corosync/corosync.conf
      printf '%s\\n' "addr add 10.0.0.$n/24 dev eth0" "link set eth0 up" "link set lo up" | ip -n ${space}-$n -batch -
    done`);
  if (code !== 0) throw new Error(output);
  return {
    first: nodeIn(home, 1),
    second: nodeIn(home, 2),
    outside: nodeIn(home, 3),
    home,
    async split(isSplit) {
      const ports = `for n in 1 2; do bridge -n ${space}-3 link set dev port$n isolated ${isSplit ? "on" : "off"}; done`;
      const result = await sh(`${ports}; ${isSplit ? "touch" : "rm"} ${home}/attributes/split`);
      if (result.code !== 0) throw new Error(result.output);
    },
    async end() {
      for (const number of [1, 2, 3]) await nodeIn(home, number).admin("pg_ctl -D data -m immediate stop");
      await sh(
        `for n in 1 2 3; do kill -KILL $(ip netns pids ${space}-$n) || true; ip netns del ${space}-$n; done; rm -rf ${home}`,
      );
    },
  };
}
