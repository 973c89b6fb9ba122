/** Draws each service's `uses` as an arrow. */

import { stateLabels } from "@bulkhead/api/conditions";
import type { Service } from "@bulkhead/core/services";
import { StateIcon } from "@bulkhead/ui/state.tsx";
import { clsx } from "clsx";
import { Link } from "../link.tsx";
import { servicePath } from "../paths.ts";

/** More links are folded, but never one whose user fails because of it. */
const linksMax = 6;

export function ServiceLinks({ services }: { services: readonly Service[] }) {
  const links = services.flatMap((user) =>
    (user.uses ?? []).map((id) => {
      const used = services.find((service) => service.id === id);
      return { user, id, used, isBroken: user.rootCause !== undefined && used?.state !== "up" };
    }),
  );
  if (links.length === 0) return null;
  const shown = links.filter(({ isBroken }, index) => index < linksMax || isBroken);
  return (
    <ul
      aria-label="Links between services"
      className="flex flex-wrap justify-center gap-x-8 gap-y-2 text-dense"
    >
      {shown.map(({ user, id, used, isBroken }) => (
        <li key={`${user.id} ${id}`} className="flex items-center gap-2">
          <ServiceChip id={user.id} service={user} />
          <span className={clsx("flex items-center gap-1 text-[12px]", isBroken ? "text-bad" : "text-muted")}>
            uses
            <svg
              aria-hidden="true"
              viewBox="0 0 40 10"
              className="h-2.5 w-10"
              fill="none"
              stroke="currentColor"
              strokeWidth={1.5}
            >
              <path d="M0 5H38" strokeDasharray={isBroken ? "4 3" : undefined} />
              <path d="M33 1L39 5L33 9" />
            </svg>
          </span>
          <ServiceChip id={id} service={used} />
        </li>
      ))}
      {shown.length < links.length ? (
        <li className="self-center text-muted">and {links.length - shown.length} more</li>
      ) : null}
    </ul>
  );
}

/** `service` is missing if the user's role does not include its cluster. */
function ServiceChip({ id, service }: { id: string; service: Service | undefined }) {
  const tier = service?.tier === "mscs" ? "border-back-line" : "border-front-line";
  const className = clsx(
    "inline-flex items-center gap-1.5 rounded-md border bg-surface px-2 py-1",
    service && tier,
  );
  if (!service) return <span className={className}>{id}</span>;
  return (
    <Link href={servicePath(id)} className={clsx(className, "hover:underline")}>
      <StateIcon role={stateLabels[service.state].role} />
      {id}
    </Link>
  );
}
