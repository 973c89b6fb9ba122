/** Draws the wall between the tiers, intact or breached by a rule violation. */
import { Tooltip } from "@bulkhead/ui/tooltip.tsx";
import { clsx } from "clsx";
import { ShieldAlert, ShieldCheck } from "lucide-react";
import type { Breach } from "../states/breaches.ts";

/** The wall represents the separation rules R1 to R5 (KB Q223157). */
export function Wall({ breaches, isFirstVisit }: { breaches: readonly Breach[]; isFirstVisit: boolean }) {
  const holds = breaches.length === 0;
  return (
    <section
      aria-label="The wall"
      data-map-wall
      className="wall relative z-10 -mx-1.5 rounded-sm sm:-mx-2.5"
      data-holds={holds}
    >
      <div
        className={clsx("flex min-h-11 items-center px-4 py-2", holds ? "justify-center" : "justify-start")}
      >
        <p
          data-map-plate
          className={clsx(
            "wall-plate relative inline-flex items-center gap-2 rounded-sm px-3 py-1 text-center text-dense",
            holds ? "text-muted" : "font-medium text-bad",
          )}
        >
          {holds ? (
            <ShieldCheck aria-hidden className="size-4 shrink-0 text-ok-text" />
          ) : (
            <ShieldAlert aria-hidden className="size-4 shrink-0" />
          )}
          {holds
            ? `The wall is intact${isFirstVisit ? ": no machine or address is in both tiers" : ""}`
            : `Breached: ${[...new Set(breaches.map((breach) => breach.rule))].join(", ")}`}
          {holds && isFirstVisit ? null : (
            <Tooltip label="About the wall">
              The wall separates the tiers: no machine or address may be in both. Bulkhead refuses a
              deployment that would break this rule.
            </Tooltip>
          )}
        </p>
      </div>
    </section>
  );
}
