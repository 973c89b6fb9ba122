/** The state of a host whose agent has just started. */

import { initialAnnouncements, initialClients } from "./clients.ts";
import { initialConnectionLists } from "./connection-lists.ts";
import { initialClock, initialHeartbeatState } from "./heartbeats.ts";
import { initialHoldings } from "./holdings.ts";
import { initialIntent, initialPolicies } from "./identity.ts";
import { emptyJournal } from "./journal.ts";
import { initialKernel } from "./kernel.ts";
import { initialMembership, initialTables } from "./membership.ts";
import { initialObservations } from "./observations.ts";
import { initialPeerState } from "./peers.ts";
import { initialRecords } from "./records.ts";
import type { WlbsState } from "./state.ts";
import { initialVotes } from "./votes.ts";
import { initialWorkers } from "./workers.ts";

/**
 * All buckets count as draining until the connections have been counted, because the plane of an earlier agent process may still
 * have open connections.
 * @param options.incarnation a number from 1 to 2^48-1 that this host has never used, such as the process start time in epoch ms
 */
export function initialState({ incarnation }: { incarnation: number }): WlbsState {
  return {
    identity: { incarnation, node: "", me: null },
    policies: initialPolicies(),
    intent: initialIntent(),
    standing: initialMembership(),
    tables: initialTables(),
    others: initialPeerState(),
    votes: initialVotes(),
    beats: initialHeartbeatState(),
    clock: initialClock(),
    kernel: initialKernel(),
    clients: initialClients(),
    notices: initialAnnouncements(),
    holdings: initialHoldings(),
    lists: initialConnectionLists(),
    seen: initialObservations(),
    workers: initialWorkers(),
    records: initialRecords(),
    journal: emptyJournal(),
  };
}
