/** An application with jobs of 20 s and a scheduled task. Each part logs the version that it runs. */
import { webHosts } from "../fleet.ts";
import { installScript, logOf, onHosts } from "./site.ts";

export const jobMs = 20_000;
export const periodMs = 30_000;

const files = {
  "/srv/shop.mjs": `import { readFileSync } from "node:fs";
import { createServer } from "node:http";
const version = readFileSync("/srv/version");
createServer((_, response) => response.end(version)).listen(8080, "127.0.0.1");`,
  // Like a job runner, it finishes its current job when it is asked to stop.
  "/srv/work": `trap 'stop=1' TERM; version=$(cat /srv/version)
while [ -z "$stop" ]; do
  began=$(date +%s%3N); echo "$began $version began" >>/run/lab/$1.log
  sleep $2 && echo "$began $version ended" >>/run/lab/$1.log
  stop=$stop$3
done`,
  "/etc/systemd/system/shop.service.d/version.conf":
    "[Service]\nExecStart=\nExecStart=/run/lab/node /srv/shop.mjs",
  "/etc/systemd/system/jobs.service": `[Service]\nExecStart=/bin/sh /srv/work jobs ${jobMs / 1000}\nKillMode=mixed\nTimeoutStopSec=60`,
  "/etc/systemd/system/task.service": "[Service]\nType=oneshot\nExecStart=/bin/sh /srv/work task 5 once",
  "/etc/systemd/system/task.timer": `[Timer]\nOnCalendar=*:*:0/${periodMs / 1000}\nAccuracySec=1s\nPersistent=true`,
  "/srv/version": "0",
};

export const workers = { jobs: { unit: "jobs.service" }, task: { unit: "task.timer" } };

export async function installWorkload(): Promise<void> {
  for (const [file, text] of Object.entries(files))
    await onHosts(`mkdir -p "$(dirname ${file})"; cat >${file}`, `${text}\n`);
  await onHosts("systemctl daemon-reload; systemctl restart shop");
  await installScript(`#!/bin/sh -e
[ "$1" = install ] || exit 0
echo "$2" >/srv/version; systemctl restart shop
`);
}

export interface Run {
  host: string;
  beganAt: number;
  version: number;
  hasEnded: boolean;
}

/** In the order in which they began. */
export function runsOf(worker: keyof typeof workers): Run[] {
  const runs = webHosts.flatMap((host) =>
    [...Map.groupBy(logOf(host, `${worker}.log`), ([beganAt]) => beganAt)].map(([beganAt, lines]) => ({
      host,
      beganAt: Number(beganAt),
      version: Number(lines[0]?.[1]),
      hasEnded: lines.some(([, , event]) => event === "ended"),
    })),
  );
  return runs.sort((a, b) => a.beganAt - b.beganAt);
}
