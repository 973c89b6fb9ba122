/** Records a round from both sides: what a client experiences, and what Bulkhead reports. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { setTimeout as delay } from "node:timers/promises";
import { type Problem, rootCauses } from "@bulkhead/core/problems";
import { type ServiceSnapshot, snapshot } from "../fleet.ts";
import { inNode, mutate, query, runScriptOn, until } from "../system.ts";

/** One connection of the client. Times are in epoch ms. */
export interface Attempt {
  at: number;
  doneAt: number;
  /** `error`: the server closed the connection without a valid response. */
  result: "served" | "refused" | "reset" | "timeout" | "error";
  /** The front host that responded. */
  host: string | null;
}

/** Resolves once every service has responded. The returned function stops the client and returns its attempts by service. */
export async function startClient(
  services: string[],
  node = "client",
): Promise<() => Promise<Record<string, Attempt[]>>> {
  const stop = `/tmp/stop-recorder-${Date.now()}`;
  const running = runScriptOn<Record<string, Attempt[]>>(node, "recorder.mjs", [stop, ...services]);
  const end = async () => {
    await inNode(node, ["touch", stop]);
    return running;
  };
  const isRunning = async () =>
    (await inNode(node, ["test", "-e", `${stop}.running`])).code === 0 ? true : null;
  try {
    await Promise.race([running, until(`${services.join(", ")} to serve the client`, isRunning)]);
  } catch (error) {
    await end();
    throw error;
  }
  return end;
}

/** The live state at one moment. */
export interface Sample {
  at: number;
  services: ServiceSnapshot[];
  /** Front hosts on which a probe fails, and nodes of the pair on which a resource has failed. */
  failingNodes: string[];
  problems?: { key: string; message: string }[];
  /** The first card of the overview. */
  card?: { code: string; message: string } | null;
}

async function takeSample(): Promise<Sample> {
  const { services, wlbs, mscs, problems } = await snapshot();
  const hosts = wlbs
    .flatMap((cluster) => cluster.hosts)
    .filter(({ status }) => status?.rules.some(({ health }) => health === "failing"))
    .map(({ node }) => node);
  const owners = mscs
    .flatMap(({ view }) => view?.groups ?? [])
    .flatMap(({ resources }) => resources)
    .flatMap(({ state, owner }) => (state === "failed" && owner !== null ? [owner] : []));
  const [first] = rootCauses((problems as unknown as Problem[]).filter(({ isPlanned }) => !isPlanned));
  return {
    at: Date.now(),
    card: first ? { code: first.root.code, message: first.root.message } : null,
    services,
    failingNodes: [...hosts, ...owners],
    problems: problems.map(({ key, message }) => ({ key, message })),
  };
}

/** Polls the snapshot four times per second. The returned function stops polling and returns the samples. */
export function startSampling(): () => Promise<Sample[]> {
  const samples: Sample[] = [];
  const stop = new AbortController();
  const polling = (async () => {
    while (!stop.signal.aborted) {
      samples.push(await takeSample());
      await delay(250);
    }
    return samples;
  })();
  // The returned function rethrows a failure. Until then, it must not crash this process.
  polling.catch(() => undefined);
  return () => {
    stop.abort();
    return polling;
  };
}

export interface Period {
  from: number;
  to: number;
}

/** The periods in which the stored history has a service as down or off. */
export async function storedOutages(service: ServiceSnapshot, period: Period): Promise<Period[]> {
  const { periods } = await query<{ periods: (Period & { state: string })[] }>("history.periods", {
    service: service.id,
    ...period,
  });
  return periods.filter(({ state }) => state === "down" || state === "off");
}

interface TimelineEntry {
  at: number;
  key: string;
  text: string;
}

interface StoredProblem extends Omit<TimelineEntry, "at"> {
  beganAt: number;
  endedAt: number | null;
  service?: { id: string; isPartial?: true };
  wordings?: (Omit<TimelineEntry, "key"> & { endedAt?: number })[];
}

interface Incident {
  id: string;
  endedAt: number | null;
  troubles: StoredProblem[];
  summary?: { cause: string };
}

export interface IncidentRecord {
  /** The entries of the incidents' timelines that fall into the round. */
  entries: TimelineEntry[];
  /** When a timeline said that an outage of a service was over. */
  resolutions: { name: string; at: number }[];
  /** The causes in the summaries of those incidents. */
  cause: string;
}

export async function incidentRecord({ from, to }: Period): Promise<IncidentRecord> {
  const isInRound = ({ at }: { at: number }): boolean => at >= from && at < to;
  const incidents = (await query<Incident[]>("incidents.list", {})).filter(
    ({ endedAt }) => (endedAt ?? to) >= from,
  );
  const troubles = incidents.flatMap((incident) => incident.troubles);
  const details = await Promise.all(
    incidents.map(({ id }) => query<{ incident: Incident }>("incidents.get", { id })),
  );
  return {
    entries: troubles
      .flatMap(({ key, beganAt, text, wordings }) =>
        (wordings ?? [{ at: beganAt, text }]).map(({ at, text }) => ({ key, at, text })),
      )
      .filter(isInRound),
    resolutions: troubles
      .flatMap(({ service, endedAt, wordings = [] }) =>
        [...wordings.map((one) => one.endedAt), endedAt].flatMap((at) =>
          service && !service.isPartial && at ? { name: service.id.replace(/.*\//, ""), at } : [],
        ),
      )
      .filter(isInRound),
    cause: details.map(({ incident }) => incident.summary?.cause).join(" "),
  };
}

export interface Notification {
  at: number;
  /** `errors` is a contact point for errors only, and `all` also gets warnings. */
  contact: string;
  type: string;
  title: string;
}

export interface Contacts {
  received: Notification[];
  close(): Promise<void>;
}

/** Adds two webhook contact points that post to this process. */
export async function addContacts(): Promise<Contacts> {
  const received: Notification[] = [];
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      const { type, data } = JSON.parse(body) as { type: string; data: { title: string } };
      received.push({ at: Date.now(), contact: request.url?.slice(1) ?? "", type, title: data.title });
      response.end();
    });
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const contacts = Object.entries({ all: "warn", errors: "error" });
  for (const [name, least] of contacts) {
    const settings = { to: `http://127.0.0.1:${port}/${name}` };
    await mutate("alerts.setContact", { name, kind: "webhook", least, settings });
  }
  return {
    received,
    async close() {
      for (const [name] of contacts) await mutate("alerts.removeContact", { name });
      server.closeAllConnections();
      server.close();
    },
  };
}

/** New problems join an open incident without a notification, so a check of notifications must start without one. */
export async function waitForNoIncident(): Promise<void> {
  const isQuiet = async () => {
    const incidents = await query<{ endedAt: number | null }[]>("incidents.list", {});
    const open = incidents.filter(({ endedAt }) => endedAt === null);
    if (open.length > 0) throw new Error(JSON.stringify(open));
    return true;
  };
  await until("all incidents to close", isQuiet, 120_000);
}
