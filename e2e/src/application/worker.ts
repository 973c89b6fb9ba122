/** When the job runner ran, as its own unit notes it. All of the lab's machines share one clock. */
import { readFileSync } from "node:fs";
import { webHosts } from "../fleet.ts";
import { sharedFile } from "../machines/installed.ts";
import { asRoot } from "./machines.ts";

export interface Run {
  host: string;
  from: number;
  /** Infinity while it runs. */
  to: number;
}

/** The first note comes before the program starts, and the second after it has exited. */
export async function noteRuns(host: string): Promise<void> {
  const note = (event: string) => `+/bin/sh -c 'date "+${event} %%s%%3N" >>/run/lab/runs'`;
  const directory = "/etc/systemd/system/mediawiki-jobrunner.service.d";
  await asRoot(
    host,
    `mkdir -p ${directory}; touch /run/lab/runs; cat >${directory}/notes.conf <<'END'
[Service]
ExecStartPre=${note("start")}
ExecStopPost=${note("stop")}
END
    systemctl daemon-reload`,
  );
}

export function runs(): Run[] {
  const all: Run[] = [];
  for (const host of webHosts)
    for (const line of readFileSync(sharedFile(host, "runs"), "utf8").split("\n")) {
      const [event, time] = line.split(" ");
      const last = all.at(-1);
      if (event === "start") all.push({ host, from: Number(time), to: Number.POSITIVE_INFINITY });
      if (event === "stop" && last?.host === host) last.to = Math.min(last.to, Number(time));
    }
  return all.toSorted((one, other) => one.from - other.from);
}

export const overlaps = (): Run[][] =>
  runs().flatMap((run, index, all) => {
    const next = all[index + 1];
    return next && next.from < run.to ? [[run, next]] : [];
  });

export const runningOn = (): string | undefined =>
  runs().findLast(({ to }) => to === Number.POSITIVE_INFINITY)?.host;
