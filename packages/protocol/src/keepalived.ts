/** Schemas for the agents' reports on keepalived, and the `keepalived.*` commands. */
import { address, name, prefixLength, rows, sentence } from "@bulkhead/core/schema";
import * as z from "zod";

export const keepalivedFacts = z.object({
  state: z.enum(["running", "enabled", "replaced"]),
  units: rows(name),
  vips: rows(address),
  otherAddresses: rows(address),
  problem: sentence.exactOptional(),
  wasMaster: z.boolean().exactOptional(),
  isSwitching: z.boolean().exactOptional(),
});

/** The result of `keepalived.inspect`. */
export const keepalivedInspection = z.object({
  keepalived: keepalivedFacts.exactOptional(),
  addresses: rows(z.object({ interface: name, address, prefixLength })),
  /** Why this machine cannot take part in a switch, with the fix. */
  obstacle: sentence.nullable(),
  /** The machines that answered for the addresses in `ask`. */
  answers: rows(z.object({ vip: address, mac: name })),
  /** The lines of its probes and hooks that work only under keepalived. */
  scriptWarnings: rows(sentence).exactOptional(),
});
export type KeepalivedInspection = z.infer<typeof keepalivedInspection>;

/** An agent undoes its part of a switch if it gets no step for this long. */
export const switchLeaseMs = 20_000;

/** The argument `step` of `keepalived.switch`, as JSON. `id` identifies the switch. */
export const switchStep = z.intersection(
  z.object({ id: name }),
  z.discriminatedUnion("kind", [
    /** Records the machine's state, so that the switch can be undone. */
    z.object({ kind: z.literal("begin"), to: z.enum(["cluster", "keepalived"]), vips: rows(address) }),
    /** Only renews the lease. The result's message describes another machine that answers for a virtual IP, or is empty. */
    z.object({ kind: z.literal("check") }),
    /** Stops keepalived, and starts the host. With `isQuiet`, the host does not answer ARP for the virtual IPs yet. */
    z.object({ kind: z.literal("start-host"), isQuiet: z.boolean() }),
    /** Stops the host, and starts keepalived. With `isFirst`, it drains the host and waits until keepalived is master. */
    z.object({ kind: z.literal("start-keepalived"), isFirst: z.boolean() }),
    /** `stop-backup` stops keepalived unless it is master. `yield` tells a master that its clients are about to move. */
    z.object({ kind: z.enum(["stop-backup", "yield", "quiet", "announce", "commit"]) }),
    /** Restores the recorded state, even after `commit`. With `isFirst`, it waits until keepalived is master again. */
    z.object({ kind: z.literal("undo"), isFirst: z.boolean() }),
  ]),
);
export type SwitchStep = z.infer<typeof switchStep>;
