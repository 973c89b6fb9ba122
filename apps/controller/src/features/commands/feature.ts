/** Commands and queries to WLBS hosts and MSCS pairs. */

import type { Services } from "@bulkhead/api";
import type { Base, Feature } from "../../base/feature.ts";
import type { HistoryFeature } from "../history/feature.ts";
import type { JobsFeature } from "../jobs/feature.ts";
import type { KeyRotationFeature } from "../key-rotation/feature.ts";
import type { NodesFeature } from "../nodes/feature.ts";
import type { PeopleFeature } from "../people/feature.ts";
import type { ServicesFeature } from "../services/feature.ts";
import { mscsService } from "./mscs/service.ts";
import { registerValidation } from "./mscs/validation-route.ts";
import { closeOpenRequests } from "./wlbs/command-audit.ts";
import { wlbsService } from "./wlbs/service.ts";

export type CommandsFeature = Feature & Pick<Services, "wlbs" | "mscs">;

interface Uses {
  people: PeopleFeature;
  nodes: NodesFeature;
  jobs: JobsFeature;
  services: ServicesFeature;
  keyRotation: KeyRotationFeature;
  history: HistoryFeature;
}

export async function startCommands(
  base: Base,
  {
    people,
    nodes: { hub, safety },
    jobs: { runner },
    services: { verifier, observers },
    keyRotation,
    history,
  }: Uses,
): Promise<CommandsFeature> {
  await closeOpenRequests(base.db, base.clock);
  const stop = new AbortController();
  const { operations: acts, failovers: book, reviews } = history;
  const services = {
    wlbs: wlbsService({ ...base, hub, verifier, rotations: keyRotation.rotations }),
    mscs: mscsService({
      ...base,
      hub,
      safety,
      runner,
      acts,
      book,
      reviews,
      verifier,
      observers,
      stopping: stop.signal,
    }),
  };
  return {
    ...services,
    services: () => services,
    stop: async () => stop.abort(),
    routes: (app) => registerValidation(app, { db: base.db, actorOf: people.actorOf }),
  };
}
