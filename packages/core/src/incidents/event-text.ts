/** Describes an audit event as a sentence, for the audit log and an incident's timeline. */

import { type AuditEvent, requestedSuffix, shortenIds } from "../audit/index.ts";
import { shortHash } from "../format/format.ts";
import { mscsVerbs, pairCommandSpec } from "../mscs/commands/table.ts";
import type { WlbsActionVerb } from "../wlbs/index.ts";
import { parseRuleTarget } from "../wlbs/query/target.ts";
import { failoverClause } from "./history-text.ts";

/** The infinitive and the past tense. `%` marks the object; without it, the object comes last, unless the phrase ends in a period. */
type Phrase = readonly [todo: string, done: string];

const hostCommands: Record<`wlbs.${WlbsActionVerb}`, Phrase> = {
  "wlbs.start": ["start", "started"],
  "wlbs.drainstop": ["drain", "drained"],
  "wlbs.stop": ["stop", "stopped"],
  "wlbs.suspend": ["suspend", "suspended"],
  "wlbs.resume": ["resume", "resumed"],
  "wlbs.reload": ["reload the policy of", "reloaded the policy of"],
  "wlbs.enable": ["enable PORTS on", "enabled PORTS on"],
  "wlbs.drain": ["drain PORTS on", "drained PORTS on"],
  "wlbs.disable": ["disable PORTS on", "disabled PORTS on"],
};

const phrases = new Map<string, Phrase>(
  Object.entries({
    ...hostCommands,
    ...Object.fromEntries(mscsVerbs.map((verb) => [`mscs.${verb}`, pairCommandSpec(verb).event])),
    "mscs.validate": ["validate", "validated"],
    "node.enrol": ["enroll", "enrolled"],
    "node.revoke": ["remove", "removed"],
    "node.test-fencing": ["test a fence device from", "tested a fence device from"],
    "node.create-token": ["create an enrollment token for", "created an enrollment token for"],
    "node.restart-unit": ["restart UNIT on", "restarted UNIT on"],
    "wlbs.move-worker": ["move a worker of", "moved a worker of"],
    "node.update": ["update the agent on", "updated the agent on"],
    "clusters.rotate-key": ["rotate the heartbeat key of", "advanced the heartbeat key rotation of"],
    "clusters.switch": ["switch from keepalived to", "switched from keepalived to"],
    "clusters.switch-requested": [
      "start the switch from keepalived to",
      "started the switch from keepalived to",
    ],
    "clusters.switch-back": ["switch % back to keepalived", "switched % back to keepalived"],
    "clusters.switch-back-requested": [
      "start switching % back to keepalived",
      "started switching % back to keepalived",
    ],
    "database.back-up": ["back up", "started a backup of"],
    "database.test-restore": ["test the backup of", "started a restore test of"],
    "database.restore": ["restore", "started a restore of"],
    "database.follow": ["copy the source of % again", "started a new copy of the source of"],
    "database.cutover": ["cut % over", "started the cutover of"],
    "database.upgrade": ["upgrade", "started an upgrade of"],
    "database.copy": ["copy", "started a copy of"],
    "database.copy-login": ["read the password of the copy of", "read the password of the copy of"],
    "database.remove-copy": ["remove the copy of", "removed the copy of"],
    "database.recover": ["recover data in", "started to recover data in"],
    "database.create": ["create a database user in", "created a database user in"],
    "database.cancel": ["cancel a query in", "canceled a query in"],
    "database.terminate": ["terminate a session of", "terminated a session of"],
    "database.password": ["change a password in", "changed a password in"],
    "database.checksums": ["enable checksums for", "started to enable checksums for"],
    "database.restart": ["start a restart of", "started a restart of"],
    "deployment.apply": ["apply plan", "started deployment"],
    "job.cancel": ["cancel job", "canceled job"],
    "job.resume": ["resume held job", "resumed held job"],
    "patch.start": ["start job", "started job"],
    "patch.pause": ["pause job", "paused job"],
    "patch.resume": ["resume job", "resumed job"],
    "patch.finish": ["finish job", "finished job"],
    "release.start": ["start release", "started release"],
    "restart.start": ["start restart", "started restart"],
    "risk.accept": ["accept risk", "accepted risk"],
    "risk.migrate": ["migrate accepted risk", "migrated accepted risk"],
    "risk.unaccept": ["withdraw the acceptance of risk", "withdrew the acceptance of risk"],
    "work.begin": ["start a maintenance window for", "started a maintenance window for"],
    "work.end": ["end the maintenance window for", "ended the maintenance window for"],
    "plan.create": ["create plan", "created plan"],
    "drill.start": ["start drill", "started drill"],
    "alerts.set-contact": ["save contact point", "saved contact point"],
    "alerts.remove-contact": ["remove contact point", "removed contact point"],
    "alerts.test-contact": ["test contact point", "tested contact point"],
    "audit.accept": ["accept the altered audit log.", "accepted the altered audit log."],
    "audit.export": ["export the audit log.", "exported the audit log."],
    "audit.checkpoint": ["sign a checkpoint of the audit log.", "signed a checkpoint of the audit log."],
    "audit.send-to": ["set up audit log target", "set up audit log target"],
    "audit.stop-sending": ["remove audit log target", "removed audit log target"],
    "controller.forget": ["forget controller", "forgot controller"],
    "credential.revoke": ["invalidate a credential for", "revoked a credential for"],
    "factor.add": ["add a second factor.", "added a second factor."],
    "factor.remove": ["remove a second factor.", "removed a second factor."],
    "factor.new-recovery-codes": ["create new recovery codes.", "created new recovery codes."],
    "factor.require": ["change who needs a second factor.", "changed who needs a second factor."],
    "incident.acknowledge": ["acknowledge the incident in", "acknowledged the incident in"],
    "incident.note": ["add a note to the incident in", "added a note to the incident in"],
    "nodes.set-controllers": ["change the controller addresses.", "changed the controller addresses."],
    "nodes.update": ["start an agent update.", "started an agent update."],
    "people.invite": ["create an invitation for", "created an invitation for"],
    "people.join": ["create the account", "created the account"],
    "people.end": ["remove the account", "revoked the account"],
    "people.suspend": ["suspend the account", "suspended the account"],
    "people.unblock": ["unblock the account", "unblocked the account"],
    "people.set-role": ["change the role of the account", "changed the role of the account"],
    "people.new-password": ["set a new password for the account", "set a new password for the account"],
    "people.reset-password": [
      "create a password link for the account",
      "created a password link for the account",
    ],
    "people.reset-factors": [
      "reset the second factors of the account",
      "reset the second factors of the account",
    ],
    "secret.set": ["set secret", "set secret"],
    "secret.remove": ["remove secret", "removed secret"],
    "session.sign-in": ["sign in.", "signed in."],
    "session.sign-out": ["sign out.", "signed out."],
    "session.confirm": ["confirm their identity.", "confirmed their identity."],
    "session.approve": ["approve a command-line sign-in.", "approved a command-line sign-in."],
    "session.change-password": ["change their password.", "changed their password."],
    "setup.open": ["create the setup link.", "created the setup link."],
    "setup.complete": ["create the first admin account.", "created the first admin account."],
    "sso.set": ["configure single sign-on.", "configured single sign-on."],
    "sso.remove": ["remove single sign-on.", "removed single sign-on."],
    "support.bundle": ["create a support bundle.", "created a support bundle."],
    "token.create": ["create API token", "created API token"],
    "token.revoke": ["invalidate API token", "revoked API token"],
  } satisfies Record<string, Phrase>),
);

/** Events that report a fact instead of a command. Null falls back to the general form. */
const reports = new Map<string, (event: AuditEvent, name: string) => string | null>(
  Object.entries({
    "node.enrol": ({ outcome }, name) => (outcome === "done" ? `${name} enrolled` : null),
    "node.online": (_, name) => `${name} connected to the controller`,
    "node.offline": (event, name) => `${name} disconnected from the controller${aside(event, "reason")}`,
    "node.event": (event) => `${event.actor.name} reported: ${textOf(event, "message")}`,
    "bundle.offer": (event, name) => `${name} refused a policy${explanation(event)}`,
    "wlbs.state": (event, name) => {
      const state = textOf(event, "to");
      return state === "converged"
        ? `${name} is serving clients`
        : `${name} is ${state}${aside(event, "cause")}`;
    },
    "release.undo": (_, name) => `Bulkhead began to undo release ${name}`,
    "patch.machine": (event, name) => `Work on ${name} ended: ${textOf(event, "message").replace(/\.$/, "")}`,
    "drill.step": (event, name) =>
      `The drill on ${name} ended: ${textOf(event, "message").replace(/\.$/, "")}`,
    "drill.finish": (event, name) => `Drill ${name} ended${explanation(event)}`,
    "database.finish": (event, name) => `Job ${name} ended${explanation(event)}`,
    "access.refuse": (event, name) => `${event.actor.name} was denied access to ${name}${explanation(event)}`,
    "incident.begin": (event, name) => `An incident began in ${name}${explanation(event)}`,
    "incident.more": (event, name) => `The incident in ${name} has another problem${explanation(event)}`,
    "incident.restored": (_, name) => `Service was restored in ${name}`,
    "incident.end": (_, name) => `The incident in ${name} was resolved`,
    "audit.fault": (event) => `The audit log failed its integrity check${explanation(event)}`,
    "node.former-machine": (_, name) => `The former machine of ${name} tried to connect`,
    "controller.key": () => "The controller recorded its signing key",
    "controller.online": (_, name) => `Controller ${name} is online`,
    "controller.offline": (_, name) => `Controller ${name} is offline`,
    "controller.take-over": (_, name) => `Controller ${name} took over`,
    "violation.open": (event, name) => `A violation was found on ${name}${explanation(event)}`,
    "violation.close": (_, name) => `The violation on ${name} was resolved`,
    "wlbs.rule": ruleText,
    "mscs.failover": failoverText,
    "mscs.group-state": ({ detail }, name) => {
      const { state = "unknown", owner } = (detail["to"] ?? {}) as { state?: string; owner?: string | null };
      return `${name} ${state === "failed" ? "failed" : `is ${state}`}${owner ? ` on ${owner}` : ""}`;
    },
    "deployment.apply": (event, name) => {
      const original = textOf(event, "rollbackOf");
      return original && event.outcome === "done"
        ? `Bulkhead started deployment ${name} to roll back deployment ${shortHash(original)}`
        : null;
    },
    "deployment.node": (event, name) =>
      `${name} ${event.outcome === "done" ? "applied" : "refused"} the policy of deployment ${shortHash(textOf(event, "deployment"))}${explanation(event)}`,
    "deployment.halt": (event, name) => `Deployment ${name} halted${explanation(event)}`,
    "deployment.finish": (event, name) =>
      `Deployment ${name} ${{ done: "finished", failed: "failed", refused: "was refused" }[event.outcome]}${explanation(event)}`,
  } satisfies Record<string, (event: AuditEvent, name: string) => string | null>),
);

/** Accepts any event, including those of other versions, and never throws. */
export function eventText(event: AuditEvent): string {
  const name = objectName(event);
  const text = reports.get(event.action)?.(event, name) ?? commandText(event, name);
  return /[.?]$/.test(text) ? text : `${text}.`;
}

/** The name by which people know the event's object: a service has its cluster's prefix, and a job has a title. */
function objectName(event: AuditEvent): string {
  const { kind, name } = event.object;
  const title = kind === "job" ? textOf(event, "title") : "";
  if (title) return `"${title}"`;
  const cluster = ["group", "port-rule"].includes(kind) ? textOf(event, "cluster") : "";
  return `${cluster && `${cluster}/`}${shortenIds(name).replace(/…$/, "")}`;
}

function commandText(event: AuditEvent, name: string): string {
  const { action, actor, outcome, detail } = event;
  // The actor of a sign-in is an email address.
  const person = action === "session.sign-in" ? textOf(event, "person") : "";
  const who = actor.kind === "system" ? "Bulkhead" : person || actor.name;
  const isRequest = !phrases.has(action) && action.endsWith(requestedSuffix);
  const known = phrases.get(isRequest ? action.slice(0, -requestedSuffix.length) : action);
  const [todo, done] = (known ?? [`perform "${action}" on`, `performed "${action}" on`]).map((phrase) => {
    if (phrase.at(-1) === ".") return phrase.slice(0, -1);
    const [before, after = ""] = (phrase.includes("%") ? phrase : `${phrase} %`).split("%");
    return `${before?.replace("PORTS", () => portsText(event)).replace("UNIT", () => textOf(event, "unit") || "a unit")}${name}${after}`;
  });
  if (outcome === "refused") return `${who} tried to ${todo}, which was refused${explanation(event)}`;
  if (outcome === "failed") return `${who} could not ${todo}${explanation(event)}`;
  if (detail["phase"] === "begin" || (known && isRequest)) return `${who} asked to ${todo}`;
  const note = aside(event, "comment") || aside(event, "reason");
  return `${who} ${done}${known && action !== "mscs.maintenance" ? note : explanation(event)}`;
}

function portsText(event: AuditEvent): string {
  const target = textOf(event, "target");
  const worker = parseRuleTarget(target)?.worker;
  if (worker !== undefined) return `worker ${worker}`;
  return target === "" || target === "all" ? "all port rules" : `port ${target}`;
}

function ruleText(event: AuditEvent, name: string): string {
  const [before, after] = [textOf(event, "from"), textOf(event, "to")];
  const host = textOf(event, "host");
  const [state] = after.split(",");
  if (state !== before.split(",")[0]) return `${name} is ${state} on ${host}`;
  return after.endsWith("failing")
    ? `The health check of ${name} fails on ${host}${aside(event, "said")}`
    : `The health check of ${name} no longer fails on ${host}`;
}

function failoverText(event: AuditEvent, name: string): string {
  const [from, to] = [textOf(event, "from") || null, textOf(event, "to") || null];
  const outcome = event.outcome === "failed" ? "failed" : to === null ? "offline" : "online";
  return `${failoverClause(name, { from, to, outcome })}${explanation(event)}`;
}

function textOf({ detail }: AuditEvent, key: string): string {
  const value = detail[key];
  return typeof value === "string" ? value : "";
}

function aside(event: AuditEvent, key: string): string {
  const text = textOf(event, key).replace(/\.$/, "");
  return text && ` (${text})`;
}

function explanation(event: AuditEvent): string {
  const { refusals } = event.detail;
  const [refusal] = Array.isArray(refusals) ? (refusals as ({ message?: string } | null)[]) : [];
  const text = ["message", "said", "why", "reason"].map((key) => textOf(event, key)).find(Boolean);
  const found = text ?? refusal?.message;
  return found ? `: ${found}` : "";
}
