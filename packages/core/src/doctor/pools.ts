/** Finds the PgBouncer processes whose clients a pause would not protect. */
import { defineMessages } from "../fleet/index.ts";
import { type PoolAnswer, poolDefects } from "../pools/index.ts";
import type { Place } from "../problems/index.ts";
import { createRisk } from "./create.ts";
import type { Risk } from "./risk.ts";

const say = defineMessages({
  "not-pausable": ({ pooler: { node, socket } }: PoolAnswer, cause: string, fix: string) => ({
    message: `Queries from ${node} can fail when their database moves: ${cause}.`,
    evidence: [`The fleet file sets pgbouncer${socket ? `, with the socket ${socket}` : ""}.`],
    fix,
  }),
});

export function poolRisks(place: Place, answer: PoolAnswer): Risk[] {
  const { node, socket } = answer.pooler;
  return poolDefects(answer).map(({ code, cause, fix }) => {
    const text = say("not-pausable", answer, cause, fix);
    return createRisk("pool-not-pausable", { place, node, key: code + (socket ?? "") }, text);
  });
}
