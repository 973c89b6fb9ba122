/** A dead man's switch gets a request every minute from a running controller, and nothing else. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { expect, it, onTestFinished } from "vitest";
import type { Outputs } from "../../testing/rig.ts";
import { eventually, startStory } from "../../testing/story.ts";
import { advanceMonotonicClock } from "../../testing/test-clock.ts";

const story = startStory();

it("gets a request at once and every minute, counts as no contact for incidents, and reports its own failure", async () => {
  const requests: string[] = [];
  let status = 200;
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      requests.push(`${request.method} ${request.url} ${body}`);
      response.writeHead(status).end();
    });
  }).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const to = `http://127.0.0.1:${(server.address() as AddressInfo).port}/invented-key`;
  const contact = { name: "watch", kind: "deadman", least: "warn", settings: { to } };
  const risks = async () =>
    (await story.rig.query<Outputs["doctor"]["report"]>("doctor.report", { fresh: true })).data.risks.map(
      ({ code }) => code,
    );
  expect(await risks()).toContain("no-dead-mans-switch");

  expect((await story.rig.mutate("alerts.setContact", contact)).status).toBe(200);
  await eventually(() => expect(requests).toHaveLength(1));
  expect(await risks()).not.toContain("no-dead-mans-switch");
  expect(await risks()).toContain("no-alert-contact");
  advanceMonotonicClock(60_000);
  await eventually(() => expect(requests).toHaveLength(2));

  status = 404;
  advanceMonotonicClock(60_000);
  const contacts = async () => (await story.rig.query<Outputs["alerts"]["contacts"]>("alerts.contacts")).data;
  await eventually(async () => expect((await contacts())[0]?.failing?.why).toContain("404"));
  expect(await risks()).toContain("no-dead-mans-switch");
  // Problems come from the snapshot, which the next tick renews.
  await eventually(async () => expect(await risks()).toContain("contact-failing"));
  expect(JSON.stringify(await contacts())).not.toContain("invented-key");
  expect(new Set(requests)).toEqual(new Set(["POST /invented-key {}"]));
});
