/** The real witness of two replicated nodes, in their third namespace. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { basename, join } from "node:path";
import { sh } from "./replicated-nodes.ts";

const program = join(import.meta.dirname, "../witness/term-program.ts");
const slowTable = `table ip slow {
  set seen { type inet_service; flags dynamic; }
  set held { type inet_service; flags dynamic; timeout 1500ms; }
  chain incoming {
    type filter hook input priority 0;
    tcp dport 5404 tcp sport != @seen add @seen { tcp sport } add @held { tcp sport }
    tcp dport 5404 tcp sport @held drop
  }
}`;

export interface TermWitness {
  start(): Promise<void>;
  kill(): Promise<void>;
  loseRecord(): void;
  /** Freezes it at once, and resolves when the second node's next request has waited for this long. */
  delay(ms: number): Promise<void>;
  /** While it is slow, each connection loses its first two packets, and so takes 2 or 3 s. */
  setSlow(isSlow: boolean): Promise<void>;
  /** Sends a line from the first node's machine with these keys, and resolves with the answer. */
  ask(keys: "data" | "other" | "stranger" | "none", line: string): Promise<string>;
}

/** `other` is a pair of the same fleet that it does not serve, and `stranger` has the right name from another CA. */
export async function termWitness(home: string): Promise<TermWitness> {
  const { code, output } = await sh(`cd ${home}; mkdir keys; cd keys
    new='openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes'
    $new -subj /CN=CA -keyout ca.key -out ca.crt
    issue() { $new -subj "/CN=$2" -addext basicConstraints=CA:FALSE -keyout $1.key -out $1.crt $3; cat $1.crt $1.key ca.crt >$1; }
    signed='-CA ca.crt -CAkey ca.key'
    issue witness 'Qnetd Server' "$signed"; issue data data "$signed"; issue other other "$signed"; issue stranger data
    cp data ../corosync/bulkhead-witness.pem`);
  if (code !== 0) throw new Error(output);
  const inside = (number: number): string[] => ["netns", "exec", `${basename(home)}-${number}`];
  let child: ChildProcess | undefined;
  return {
    async start() {
      const args = [...inside(3), process.execPath, program, `${home}/keys/witness`, `${home}/terms`, "data"];
      const started = spawn("ip", args, { stdio: ["ignore", "pipe", "inherit"] });
      child = started;
      await once(started.stdout, "data");
    },
    async kill() {
      if (child?.kill("SIGKILL")) await once(child, "exit");
    },
    loseRecord: () => rmSync(`${home}/terms`),
    async delay(ms) {
      child?.kill("SIGSTOP");
      const isWaiting = "ss -Htn state established sport 5404 dst 10.0.0.2 | grep -q .";
      const { code } = await sh(
        `ip ${inside(3).join(" ")} timeout 30 sh -c 'until ${isWaiting}; do sleep 0.05; done' && sleep ${ms / 1000}`,
      );
      child?.kill("SIGCONT");
      if (code !== 0) throw new Error("The second node did not ask the witness.");
    },
    async setSlow(isSlow) {
      const rules = isSlow ? slowTable : "delete table ip slow";
      const result = await sh(`echo "$RULES" | ip ${inside(3).join(" ")} nft -f -`, { RULES: rules });
      if (result.code !== 0) throw new Error(result.output);
    },
    async ask(keys, line) {
      const client = `openssl s_client -quiet -connect 10.0.0.3:5404 ${keys === "none" ? "" : `-cert ${home}/keys/${keys}`}`;
      const script = `echo "$LINE" | ip ${inside(1).join(" ")} timeout 20 ${client} 2>/dev/null`;
      return (await sh(script, { LINE: line })).output;
    },
  };
}
