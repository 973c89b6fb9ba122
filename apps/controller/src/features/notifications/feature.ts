/** Notifies contact points of incidents. */
import type { Base, Feature } from "../../base/feature.ts";
import type { IncidentsFeature } from "../incidents/feature.ts";
import { incidentsService } from "./incidents-service.ts";
import { Notifier } from "./notifier.ts";
import { contactsService } from "./service.ts";

export interface NotificationsFeature extends Feature {
  notifier: Notifier;
  /** Notifies contact points of a failed database now, because the controller is about to exit. */
  sendLastAlerts(): Promise<void>;
}

export async function startNotifications(
  base: Base,
  { incidents }: { incidents: IncidentsFeature },
): Promise<NotificationsFeature> {
  const { watch, summaries } = incidents;
  const unstored = () => watch.unstored.map((incident) => summaries.withoutDatabase(incident));
  const notifier = new Notifier({ ...base, consoleUrl: base.publicUrl, unstored });
  await base.failures.load("the contact points", notifier.open());
  incidents.onChange.add(() => notifier.hurry());
  const sendLastAlerts = async () => {
    if (base.health.problems.length === 0) return;
    // The cached snapshot may be older than the failure.
    base.feed.notify();
    watch.check();
    await notifier.sendNow(watch.openIncidents);
  };
  const services = {
    contacts: contactsService({ ...base, notifier }),
    incidents: incidentsService({ ...base, watch, summaries, notifier }),
  };
  return {
    notifier,
    sendLastAlerts,
    services: () => services,
    problems: () => notifier.problems,
    tick: () => notifier.check(),
    stop: sendLastAlerts,
    flush: () => notifier.settled(),
  };
}
