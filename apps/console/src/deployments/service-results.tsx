/** Lists the result of a deployment for each service that it could affect. */
import type { ServiceResult } from "@bulkhead/core/deployments";
import { serviceId } from "@bulkhead/core/fleet";
import { Section } from "@bulkhead/ui/page.tsx";
import { State, type StateRole } from "@bulkhead/ui/state.tsx";

/** Worst first. */
const labels: Record<ServiceResult["result"], { role: StateRole; word: string }> = {
  harmed: { role: "bad", word: "Stopped working" },
  "never-worked": { role: "warn", word: "Not working yet" },
  "already-broken": { role: "warn", word: "Still not working" },
  unverified: { role: "unknown", word: "Not verified" },
  working: { role: "ok", word: "Working" },
};

export function ServiceResults({ services }: { services: readonly ServiceResult[] }) {
  if (services.length === 0) return null;
  const rank = ({ result }: ServiceResult) => Object.keys(labels).indexOf(result);
  return (
    <Section title="Services" note="As observed during this deployment.">
      <ul className="divide-y rounded-md border bg-surface">
        {services
          .toSorted((a, b) => rank(a) - rank(b))
          .map(({ cluster, name, result, text, log }) => (
            <li key={`${cluster} ${name}`} className="grid gap-2 px-4 py-2.5">
              <p className="flex flex-wrap items-baseline gap-x-4 gap-y-0.5">
                <span className="w-44 font-medium wrap-anywhere">{serviceId(cluster, name)}</span>
                <State {...labels[result]} className="w-40" />
                <span className="min-w-0 flex-1 basis-52 text-muted">
                  {result === "working" ? null : text}
                </span>
              </p>
              {log.length > 0 ? (
                <pre className="overflow-x-auto rounded-md border bg-sunken p-3 font-mono text-[12.5px] leading-5">
                  {log.join("\n")}
                </pre>
              ) : null}
            </li>
          ))}
      </ul>
    </Section>
  );
}
