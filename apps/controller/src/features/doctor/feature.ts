/** The readiness report, accepted risks, and the problems of disks, outdated servers and expiring credentials. */
import type { Base, Feature } from "../../base/feature.ts";
import { DiskWatch } from "./disk-watch.ts";
import { ExpiryWatch } from "./expiry-watch.ts";
import { machineProblems } from "./machine-problems.ts";
import { doctorService } from "./service.ts";
import type { Uses } from "./sources.ts";

export function startDoctor(base: Base, uses: Uses): Feature {
  const disks = new DiskWatch(base);
  const sources = { ...base, ...uses };
  const expiries = new ExpiryWatch(sources);
  const services = { doctor: doctorService(sources, disks) };
  return {
    services: () => services,
    tick() {
      disks.check();
      expiries.check();
    },
    problems: () => [...disks.problems(), ...machineProblems(base), ...expiries.problems],
  };
}
