/** Asks machines for the facts that a proposed service depends on. */
import { randomUUID } from "node:crypto";
import type { Actor } from "@bulkhead/api";
import { requestedSuffix } from "@bulkhead/core/audit";
import { mask } from "@bulkhead/core/fleet";
import {
  type FenceTestResult,
  type FencingAnswers,
  proposedDevice,
  type SurveyedMachine,
} from "@bulkhead/core/proposal";
import type { Db } from "@bulkhead/db";
import { parseSurvey, readPublicKey, sealSecrets } from "@bulkhead/protocol";
import { eventBy } from "../../base/audit-events.ts";
import type { Base } from "../../base/feature.ts";
import type { AgentHub } from "./links/hub.ts";

interface Sources extends Pick<Base, "fleetCache" | "live" | "clock"> {
  db: Pick<Db, "audit">;
  hub: Pick<AgentHub, "command" | "isOnline">;
}

const timeoutMs = 45_000;

function whyUnasked({ hub, live }: Sources, node: string): string | null {
  const inventory = live.get(node)?.inventory;
  return hub.isOnline(node) && inventory ? null : "It is not connected to the controller.";
}

export async function surveyMachine(
  sources: Sources,
  node: string,
  { address, url }: { address: string | null; url: string | undefined },
): Promise<SurveyedMachine> {
  const error = whyUnasked(sources, node);
  if (error !== null) return { node, error };
  const args = { ...(address !== null && { address }), ...(url !== undefined && { url }) };
  const { code, message, data } = await sources.hub.command({ node, verb: "node.survey", args, timeoutMs });
  const survey = parseSurvey(data);
  return survey.ok
    ? { node, survey: survey.value }
    : { node, error: code === "ok" ? survey.problem : message };
}

export async function testFencing(
  sources: Sources,
  actor: Actor,
  { nodes, fencing }: { nodes: [string, string]; fencing: FencingAnswers },
): Promise<FenceTestResult[]> {
  const { db, clock, hub, fleetCache } = sources;
  const { password = "" } = fencing.values;
  const ask = async (node: string, target: string): Promise<FenceTestResult> => {
    const key = readPublicKey(fleetCache.node(node)?.sealingKey ?? "", "x25519");
    const error = whyUnasked(sources, node);
    if (error !== null || !key.ok) return { node, target, works: false, text: error ?? "Enroll it again." };
    const detail = { id: randomUUID(), target, device: proposedDevice(fencing, nodes, mask) };
    const event = { action: "node.test-fencing", object: { kind: "node", name: node } };
    const request = { ...event, action: event.action + requestedSuffix, detail };
    await db.audit.append(eventBy(actor, { ...request, at: clock.nowMs(), outcome: "done" }));
    // No bundle has generation 0.
    const sealed = sealSecrets({ named: { password } }, key.value, { node, generation: 0 });
    const args = { target, device: JSON.stringify(detail.device), sealed };
    const { code, message } = await hub.command({ node, verb: "mscs.testDevice", args, timeoutMs });
    const text = password === "" ? message : message.replaceAll(password, mask);
    const outcome = code === "ok" ? "done" : "failed";
    // The device's own message stays out of the log, because it may repeat the password in another spelling.
    await db.audit.append(
      eventBy(actor, { ...event, at: clock.nowMs(), outcome, detail: { ...detail, code } }),
    );
    return { node, target, works: code === "ok", text };
  };
  // One after the other, because some devices allow only one session.
  return [await ask(nodes[0], nodes[1]), await ask(nodes[1], nodes[0])];
}
