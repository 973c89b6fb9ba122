/** Enrollment refusals. It is safe to reveal a token's state to a client that has the complete token. */
import {
  createRefusal,
  type Refusal,
  type RefusalCode,
  type RefusalText,
  shellLine,
  shellWord,
} from "@bulkhead/core/fleet";
import { utcTime } from "@bulkhead/core/format";

function refusal(rule: RefusalCode, node: string | null, text: RefusalText): Refusal {
  const object = node === null ? ({ kind: "fleet", name: "enrolment" } as const) : nodeObject(node);
  return createRefusal(rule, [object], text);
}

function nodeObject(name: string) {
  return { kind: "node", name } as const;
}

interface Token {
  node: string | null;
  machines: number;
}

function tokenText({ node, machines }: Token): string {
  return `The enrollment token for ${node ?? machinesText(machines)}`;
}

export function machinesText(machines: number): string {
  return `${machines} ${machines === 1 ? "machine" : "machines"}`;
}

function newTokenFix({ node }: Token): string {
  const [whose, argument] = node === null ? ["", ["--machines", "N"]] : [` for ${node}`, [node]];
  return `Create a new token${whose} (under Machines in the console, or with "bulkhead nodes token ${shellLine(argument)}") and run the install command again.`;
}

const otherNameFix = "Change the host name, or run the install command with BULKHEAD_NAME=NAME.";

export function tokenUnknown(): Refusal {
  return refusal("B-enrolment-token", null, {
    message: "Unknown enrollment token",
    reason: "It was not copied completely, or it was issued by another controller.",
    fix: 'Copy the token again, or create a new one (under Machines in the console, or with "bulkhead nodes token NAME").',
  });
}

export function tokenUsed(token: Token, at: Date): Refusal {
  const isSingle = token.machines === 1;
  return refusal("B-enrolment-token", token.node, {
    message: `${tokenText(token)} was ${isSingle ? "already used" : "used up"} at ${utcTime(at)}`,
    reason: isSingle ? "A token can be used only once." : "That many machines have enrolled with it.",
    fix: newTokenFix(token),
  });
}

export function tokenExpired(token: Token, at: Date): Refusal {
  return refusal("B-enrolment-token", token.node, {
    message: `${tokenText(token)} expired at ${utcTime(at)}`,
    reason: "A token's lifetime is set when it is created.",
    fix: newTokenFix(token),
  });
}

export function tokenRevoked(token: Token, at: Date): Refusal {
  return refusal("B-enrolment-token", token.node, {
    message: `${tokenText(token)} was revoked at ${utcTime(at)}`,
    reason: "An admin revoked the token or the node, or the admin who issued the token lost that role.",
    fix: newTokenFix(token),
  });
}

export function unusableName(message: string): Refusal {
  return refusal("B-node-name", null, {
    message,
    reason: "With this token, a node is named after its machine.",
    fix: `${otherNameFix} The token is still valid.`,
  });
}

export function otherName(node: string, wanted: string): Refusal {
  return refusal("B-node-name", node, {
    message: `This token is for ${node}, not for ${wanted}`,
    reason: "A token that was created for a name enrolls only that node.",
    fix: "Run the install command without BULKHEAD_NAME, or use another token.",
  });
}

export function nameInUse(node: string): Refusal {
  return refusal("B-node-name-taken", node, {
    message: `A node named ${node} is already enrolled`,
    reason: "This token enrolls only new nodes.",
    fix: `${otherNameFix} If this machine is ${node} or replaces it, use a token from "bulkhead nodes token ${shellWord(node)}" instead.`,
  });
}

export function sameMachine(wanted: string, existing: string): Refusal {
  return createRefusal("R2", [nodeObject(wanted), nodeObject(existing)], {
    message: `${wanted} and ${existing} are the same machine`,
    reason: "A machine can be only one node. With two names, it could be given both services.",
    fix: `Keep using it as ${existing}. If that name is in no cluster, you can revoke it and enroll again. A cloned machine needs its own machine ID (rm -f /etc/machine-id /var/lib/dbus/machine-id; systemd-machine-id-setup).`,
  });
}

export function nameTaken(node: string): Refusal {
  return refusal("B-node-name-taken", node, {
    message: `The name ${node} belongs to another machine`,
    reason: "Replacing a machine requires a replacement token.",
    fix: `If this machine replaces the old one, create a token with "bulkhead nodes replace ${shellWord(node)}" (console: Nodes, Replace this machine). Otherwise, choose another name.`,
  });
}

export function stillReporting(node: string): Refusal {
  return refusal("B-node-reports", node, {
    message: `The old machine ${node} is reporting again`,
    reason: "Two machines would be running under the same name.",
    fix: `Choose another name for the new machine. If it is to replace the old one, drain that one, power it off, and run the install command again with the same token.`,
  });
}
