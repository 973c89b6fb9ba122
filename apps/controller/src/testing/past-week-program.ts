/**
 * Simulates a week of controller history in a few seconds, for browser tests. Arguments: an admin's account as JSON, the time when
 * web-2 is drained, and the time when web-3 fails. On reaching the present, it prints the controller's and the database's URLs. It
 * exits when its input closes.
 */
import "reflect-metadata";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { startTestServer } from "@bulkhead/db/testing/database";
import { silentLogger, systemClock } from "@bulkhead/runtime";
import { must, type Outputs, startRig } from "./rig.ts";
import { storyOn } from "./story.ts";
import { waitFor } from "./wait-for.ts";

const [account = "", drainedAt, failedAt] = process.argv.slice(2);
const minuteMs = 60_000;
let behindMs = Date.now() - Number(drainedAt) + 24 * 60 * minuteMs;
const firstBehindMs = behindMs;
systemClock.nowMs = () => Date.now() - behindMs;
systemClock.monotonicMs = () => performance.now() + firstBehindMs - behindMs;
let isJumping = false;
const { after } = systemClock;
systemClock.after = (delayMs, wake) => {
  const due = (): void => {
    if (isJumping) cancel = after(1, due);
    else wake();
  };
  // Shortens the controller's one-second tick.
  let cancel = after(delayMs === 1_000 ? 200 : delayMs, due);
  return () => cancel();
};

const database = await startTestServer();
const rig = await startRig(silentLogger, database.url);
const story = storyOn(() => rig);
const { url, setupUrl } = rig.controller;
const duty = createServer((request, response) => request.resume().on("end", () => response.end()));
let cookie = "";

async function post(path: string, body: unknown): Promise<Response> {
  const headers = { cookie, origin: url, "content-type": "application/json" };
  const answer = await fetch(`${url}${path}`, { method: "POST", headers, body: JSON.stringify(body) });
  must(answer.ok, `${path}: ${await answer.text()}`);
  return answer;
}

const order = (verb: string, host: string) =>
  post("/trpc/wlbs.command", { json: { cluster: "web", verb, host, confirm: true } });

/** Timers are paused until the nodes report again. Otherwise the jump would make them all appear offline. */
async function jumpTo(at: number): Promise<void> {
  isJumping = true;
  behindMs = Date.now() - at;
  await waitFor(async () => {
    const { nodes } = await story.snapshot();
    must(
      nodes.every(({ name, lastSeenAt }) => !story.agent(name).isWelcome || (lastSeenAt ?? 0) >= at),
      "all have reported",
    );
  });
  isJumping = false;
}

type Told = Outputs["incidents"]["get"];

async function untilIncident(what: string, isSo: (told: Told) => boolean): Promise<void> {
  await waitFor(async () => {
    const { data } = await rig.query<Outputs["incidents"]["list"]>("incidents.list", {});
    const id = data.find(({ place }) => place.name === "web")?.id;
    must(id !== undefined && isSo((await rig.query<Told>("incidents.get", { id })).data), what);
  });
}

try {
  const person = JSON.parse(account) as object;
  await post("/trpc/setup.complete", {
    json: { ...person, token: new URL(setupUrl ?? "").searchParams.get("token") },
  });
  const signedIn = await post("/api/auth/sign-in/email", person);
  cookie = signedIn.headers
    .getSetCookie()
    .map((line) => line.split(";")[0])
    .join("; ");
  await once(duty.listen(0, "127.0.0.1"), "listening");
  const settings = { to: `http://127.0.0.1:${(duty.address() as AddressInfo).port}/` };
  await rig.mutate("alerts.setContact", { name: "on-call", kind: "webhook", least: "warn", settings });
  await story.deployAll();

  await jumpTo(Number(drainedAt));
  for (const host of ["web-1", "web-2"]) for (const verb of ["drainstop", "start"]) await order(verb, host);

  await jumpTo(Number(failedAt));
  await story.agent("web-3").disconnect();
  await waitFor(async () =>
    must(
      (await story.snapshot()).nodes.some(({ online }) => !online),
      "web-3 is offline",
    ),
  );
  await jumpTo(systemClock.nowMs() + 20_000);
  await untilIncident("the start is notified", ({ notices }) => notices.length > 0);
  await jumpTo(Number(failedAt) + 20 * minuteMs);
  story.agent("web-3").connect();
  await waitFor(() => must(story.agent("web-3").isWelcome, "web-3 is back"));
  await order("start", "web-3");
  await untilIncident("all problems are resolved", ({ incident }) =>
    incident.troubles.every(({ endedAt }) => endedAt !== null),
  );
  await jumpTo(systemClock.nowMs() + 30_000);
  await untilIncident("the resolution is notified", ({ notices }) =>
    notices.some(({ what }) => what === "end"),
  );

  await jumpTo(Date.now());
  console.log(url, database.url);
  await once(process.stdin.resume(), "end");
} finally {
  duty.close();
  await rig.close();
  await database.stop();
}
