/** The readiness report, accepted risks, and the problem of nearly full disks. */
import type { Base, Feature } from "../../base/feature.ts";
import { DiskWatch } from "./disk-watch.ts";
import { doctorService } from "./service.ts";
import type { Uses } from "./sources.ts";

export function startDoctor(base: Base, uses: Uses): Feature {
  const disks = new DiskWatch(base);
  const services = { doctor: doctorService({ ...base, ...uses }, disks) };
  return { services: () => services, tick: () => disks.check(), problems: () => disks.problems() };
}
