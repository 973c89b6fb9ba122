/** Why a machine with a token does not become a node. Whoever has the whole token may be told what became of it. */
import type { Refusal } from "@bulkhead/core/fleet";

function refusal(
  rule: string,
  node: string | null,
  text: Pick<Refusal, "message" | "reason" | "cure">,
): Refusal {
  const object = node === null ? ({ kind: "fleet", name: "enrolment" } as const) : nodeObject(node);
  return { rule, severity: "error", objects: [object], ...text };
}

function nodeObject(name: string) {
  return { kind: "node", name } as const;
}

/** "2026-03-01 14:05 UTC": for people who compare it with the clock on the wall. */
function timeText(at: Date): string {
  return `${at.toISOString().slice(0, 16).replace("T", " ")} UTC`;
}

function newTokenCure(node: string): string {
  return `Make a new token for ${node} (console: Nodes; or "bulkhead nodes token ${node}") and run the install command again.`;
}

export function tokenUnknown(): Refusal {
  return refusal("B-enrolment-token", null, {
    message: "This controller does not know this enrolment token",
    reason: "It was not copied completely, or another controller made it.",
    cure: 'Copy the token again, or make a new one (console: Nodes; or "bulkhead nodes token NAME").',
  });
}

export function tokenUsed(node: string, at: Date): Refusal {
  return refusal("B-enrolment-token", node, {
    message: `The enrolment token for ${node} was used at ${timeText(at)}`,
    reason: "A token works once.",
    cure: newTokenCure(node),
  });
}

export function tokenExpired(node: string, at: Date): Refusal {
  return refusal("B-enrolment-token", node, {
    message: `The enrolment token for ${node} expired at ${timeText(at)}`,
    reason: "Its lifetime was chosen when it was made.",
    cure: newTokenCure(node),
  });
}

export function tokenVoided(node: string, at: Date): Refusal {
  return refusal("B-enrolment-token", node, {
    message: `The enrolment token for ${node} was revoked at ${timeText(at)}`,
    reason: "An admin revoked the token or the node, or the admin who issued the token lost that role.",
    cure: newTokenCure(node),
  });
}

export function sameMachine(wanted: string, existing: string): Refusal {
  return {
    rule: "R2",
    severity: "error",
    objects: [nodeObject(wanted), nodeObject(existing)],
    message: `${wanted} and ${existing} are the same machine`,
    reason: "A machine is one node. Under two names it could get both services.",
    cure: `Revoke ${existing} first, or keep using it. A cloned machine needs a machine-id of its own (rm -f /etc/machine-id /var/lib/dbus/machine-id; systemd-machine-id-setup).`,
  };
}

export function nameTaken(node: string): Refusal {
  return refusal("B-node-name-taken", node, {
    message: `The name ${node} belongs to another machine`,
    reason: "A new machine replaces an old one only with a token made for that.",
    cure: `If this machine replaces the old one, make a token with "bulkhead nodes replace ${node}" (console: Nodes, Replace this machine); otherwise choose another name.`,
  });
}

export function stillReports(node: string): Refusal {
  return refusal("B-node-reports", node, {
    message: `The old machine ${node} reports again`,
    reason: "Two machines would serve under one name.",
    cure: `Switch the old machine off and run the install command again with the same token, or choose another name for the new one.`,
  });
}
