/** What the tests of replicated PostgreSQL do on a node. */
import { expect } from "vitest";
import type { ReplicatedNode } from "./replicated-nodes.ts";

export const sql = (node: Pick<ReplicatedNode, "admin">, statements: string): Promise<string> =>
  node.admin(`psql -XqAt <<'END'\n${statements}\nEND`);

/** The script must print nothing, and succeed. */
export async function run(node: Pick<ReplicatedNode, "admin">, script: string): Promise<void> {
  expect(await node.admin(`${script}\necho ok`)).toBe("ok");
}

export async function call(node: ReplicatedNode, ...actions: string[]): Promise<void> {
  for (const action of actions) {
    const { code, output } = await node.call(action);
    expect(code, `${action}: ${output}`).toBe(0);
  }
}

/** Copies `data` to `snapshot`. The processes are stopped meanwhile, so that the copy is that of one moment. */
export const takeSnapshot = (node: ReplicatedNode): Promise<void> =>
  run(
    node,
    `pid=$(head -1 data/postmaster.pid); kill -STOP $pid; all="$pid $(cat /proc/$pid/task/$pid/children)"
    kill -STOP $all 2>/dev/null || :; cp -a data snapshot; kill -CONT $all 2>/dev/null || :`,
  );
