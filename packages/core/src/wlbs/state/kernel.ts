/** The desired state of this host's kernel, and how much of it the kernel has confirmed. */

import type { Distribution } from "../table/distribution.ts";
import type { Marks } from "../table/marks.ts";

export interface Kernel {
  /** The marks for each slot of the active policy. Null if the rule is blocked here, by its mode or by a command. */
  slots: (Marks | null)[];
  /** Whether this host takes the traffic that matches no rule. */
  isDefaultHost: boolean;
  /** Direct mode: the last distribution taken, which the front host uses for forwarding. */
  owners: Distribution | null;
  /** The distribution that was taken and has not been released since, or null. */
  taken: Distribution | null;
  /** A fingerprint of the rest of the last plane, for detecting changes. */
  extras: string;
  /** The generation of the last requested install or remove, and of the last confirmed one. */
  asked: number;
  askedAt: number;
  confirmed: number;
  /** Whether the desired plane differs from the last one requested. */
  dirty: boolean;
  /** Whether the last request was to have a plane and its virtual IPs installed. */
  present: boolean;
  leaseUntil: number;
  /** The generation since which every plane has owned something, without a lapse of the lease. Null if the last one owns nothing. */
  servesFrom: number | null;
  /** When the kernel last confirmed a newly draining bucket (Infinity if unconfirmed), and when draining buckets were last trimmed. */
  drainingSince: number;
  trimmedAt: number;
  /** The `drainingSince` for which a drain has requested its first count. */
  countAskedFor: number;
  /** Incremented whenever connections may have ended up outside this host's own buckets. */
  releases: number;
  /** Why the kernel rejected the last plane, and when to retry. */
  fault: { message: string; retryAt: number; tries: number } | null;
}

/** Assumes that an earlier agent process may have left a plane installed. */
export function initialKernel(): Kernel {
  return {
    slots: [],
    isDefaultHost: false,
    owners: null,
    taken: null,
    extras: "",
    asked: 0,
    askedAt: 0,
    confirmed: 0,
    dirty: true,
    present: true,
    leaseUntil: 0,
    servesFrom: null,
    drainingSince: 0,
    trimmedAt: 0,
    countAskedFor: 0,
    releases: 0,
    fault: null,
  };
}

/** Whether the kernel has confirmed the current desired state. */
export function isSettled({ kernel }: { kernel: Kernel }): boolean {
  return !kernel.dirty && kernel.confirmed === kernel.asked;
}

/** Whether this host owns any bucket, or the traffic that matches no rule. */
export function ownsAnything({ kernel }: { kernel: Kernel }): boolean {
  return kernel.isDefaultHost || kernel.slots.some((marks) => (marks?.owned ?? 0) > 0);
}

/** Whether the kernel is known to take new clients. Buckets that an unconfirmed install adds do not count. */
export function isServing(s: { kernel: Kernel }, now: number): boolean {
  const { servesFrom, confirmed, leaseUntil } = s.kernel;
  return servesFrom !== null && servesFrom <= confirmed && leaseUntil > now && ownsAnything(s);
}
