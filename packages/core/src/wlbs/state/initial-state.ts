/** The state of a host that has just been started. */
import { noBeats, noClock } from "./beats.ts";
import { noClients, noNotices } from "./clients.ts";
import { noIntent, noPolicies } from "./identity.ts";
import { emptyJournal } from "./journal.ts";
import { initialKernel } from "./kernel.ts";
import { nothingSeen } from "./observations.ts";
import { nobodyElse } from "./other-hosts.ts";
import { noTables, stopped } from "./standing.ts";
import type { WlbsState } from "./state.ts";
import { noVotes } from "./votes.ts";

/**
 * A host that has just been started and knows nothing. All buckets count as draining until connections have been
 * counted, because the plane of an earlier agent process may still carry some.
 * @param options.incarnation never used before by this host, 1 .. 2^48-1, for example epoch ms at process start.
 */
export function initialState({ incarnation }: { incarnation: number }): WlbsState {
  return {
    identity: { incarnation, node: "", me: null },
    policies: noPolicies(),
    intent: noIntent(),
    standing: stopped(),
    tables: noTables(),
    others: nobodyElse(),
    votes: noVotes(),
    beats: noBeats(),
    clock: noClock(),
    kernel: initialKernel(),
    clients: noClients(),
    notices: noNotices(),
    seen: nothingSeen(),
    journal: emptyJournal(),
  };
}
