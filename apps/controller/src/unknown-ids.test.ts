/** A command about something that doesn't exist is refused, and never reported as done. */
import { beforeAll, expect, it } from "vitest";
import { startStory } from "./testing/story.ts";

const story = startStory();
const [id, name, email] = [{ id: "nope" }, { name: "nope" }, { email: "nope@example.org" }];
const group = { cluster: "data", group: "nope" };

beforeAll(() => story.deployAll(), 60_000);

it.each<[string, object]>([
  ["tokens.revoke", id],
  ["credentials.revoke", id],
  ["people.end", email],
  ["people.setRole", { ...email, role: "viewer" }],
  ["people.resetPassword", email],
  ["people.resetFactors", email],
  ["people.unblock", email],
  ["nodes.revoke", name],
  ["nodes.replace", name],
  ["nodes.update", { names: ["nope"] }],
  ["nodes.restartUnit", { cluster: "web", unit: "nope" }],
  ["controllers.forget", { url: "https://nope.example.org" }],
  ["alerts.removeContact", name],
  ["alerts.testContact", name],
  ["audit.stopSending", { url: "tcp://nope.example.org:514" }],
  ["secrets.remove", name],
  ["incidents.acknowledge", id],
  ["incidents.addNote", { ...id, text: "Seen." }],
  ["work.begin", { ...name, reason: "New disk", forMs: 60_000 }],
  ["work.end", name],
  ["work.end", { name: "web-1" }],
  ["doctor.accept", { ...id, reason: "Tested manually." }],
  ["doctor.unaccept", id],
  ["deployments.start", { planId: "nope", hash: "0".repeat(64) }],
  ["deployments.cancel", id],
  ["deployments.planUndo", id],
  ["jobs.cancel", id],
  ["jobs.resume", id],
  ["patch.start", { targets: ["nope"] }],
  ["patch.pause", id],
  ["patch.resume", id],
  ["patch.finish", id],
  ["drills.start", { targets: ["nope"] }],
  ["releases.restart", { cluster: "nope" }],
  ["clusters.rotateKey", { cluster: "nope" }],
  ["wlbs.command", { cluster: "web", host: "nope", verb: "start" }],
  ["wlbs.moveWorker", { cluster: "web", worker: "nope" }],
  ["mscs.command", { cluster: "data", order: { verb: "online", object: { kind: "group", name: "nope" } } }],
  ["mscs.validate", { cluster: "nope" }],
  ["databases.restart", group],
  ["databases.backUp", group],
  ["support.bundle", { names: ["nope"] }],
])("%s %j", async (path, input) => {
  const { status, message } = await story.rig.mutate(path, input);
  expect([404, 409, 422], message).toContain(status);
  expect(message).not.toContain("No procedure");
});
