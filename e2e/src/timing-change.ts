/** The nodes of a running pair get a new token timeout one after the other, and must stay together meanwhile. */
import { expect } from "vitest";
import { deploy, withTiming } from "./fleet.ts";
import { outputOf } from "./system.ts";

const nodes = ["db-1", "db-2"];
const losses = "corosync-cmapctl -m stats | grep -E 'down_count|operational_(entered|token_lost)'";
export const pingTimers = "corosync-cmapctl | awk '/knet_ping_/ { print $NF }' | sort -nu";

const onBoth = (script: string): Promise<string[]> =>
  Promise.all(nodes.map((node) => outputOf(node, ["sh", "-c", script])));

/** Fails if a node loses a link or the token, or doesn't end with that token's ping timers. */
export async function changeToken(
  tokenMs: number,
  change = (): Promise<unknown> => deploy((yaml) => withTiming(yaml, tokenMs)),
): Promise<void> {
  const before = await onBoth(losses);
  expect(before.join()).toMatch(/down_count.*operational_token_lost/s);
  await change();
  expect(await onBoth(losses), `at ${tokenMs} ms`).toEqual(before);
  expect(await onBoth(pingTimers)).toEqual(nodes.map(() => `${tokenMs / 5}\n${tokenMs / 2}\n`));
}
