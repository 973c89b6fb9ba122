import { expect, test } from "vitest";
import { eventText } from "./event-text.ts";

const actor = { kind: "user", id: "1", name: "Ada" } as const;
const detail = { cluster: "data", unit: "nginx.service" };

test.each([
  ["session.sign-in", "done", "session", "Ada signed in."],
  ["session.sign-in", "refused", "session", "Ada tried to sign in, which was refused."],
  ["node.restart-unit-requested", "done", "wlbs-host", "Ada asked to restart nginx.service on x."],
  ["incident.begin", "failed", "wlbs", "An incident began in x."],
  ["mscs.move", "done", "group", "Ada moved data/x."],
] as const)("%s, %s, is a sentence", (...[action, outcome, kind, text]) => {
  expect(eventText({ at: 0, actor, action, outcome, object: { kind, name: "x" }, detail })).toBe(text);
});

test.each([
  ["patch.pause", { title: "Patch web" }, 'Ada paused job "Patch web".'],
  ["patch.pause", {}, "Ada paused job x."],
  ["release.undo", { title: "Release v2 to web" }, 'Bulkhead began to undo release "Release v2 to web".'],
])("%s names a job by its title, if it has one", (action, detail, text) => {
  const object = { kind: "job", name: "x" } as const;
  expect(eventText({ at: 0, actor, action, outcome: "done", object, detail })).toBe(text);
});
