/** Shows each cluster of a tier as a button that unfolds its picture. */
import type { Condition } from "@bulkhead/api/conditions";
import { count } from "@bulkhead/core/format";
import { roleOrder, State } from "@bulkhead/ui/state.tsx";
import { clsx } from "clsx";
import { ChevronRight } from "lucide-react";
import { type ReactNode, useState } from "react";
import { TextLink } from "../text-link.tsx";

/** Beyond this many, the healthiest clusters are only counted. */
const buttonsMax = 12;

export interface MapCluster {
  name: string;
  condition: Condition;
  risk: Condition | null;
  /** Its nodes and addresses, so that the line of a breach finds the folded cluster. */
  objects: string[];
  picture: ReactNode;
}

export function FoldedClusters({ clusters }: { clusters: readonly MapCluster[] }) {
  const [unfolded, setUnfolded] = useState<string | null>(null);
  const rank = ({ name, condition, risk }: MapCluster) =>
    name === unfolded ? -1 : roleOrder.indexOf(condition.role) * 2 + Number(!risk);
  const worst = clusters.toSorted((a, b) => rank(a) - rank(b)).slice(0, buttonsMax);
  const shown = clusters.filter((cluster) => worst.includes(cluster));
  return (
    <>
      <ul className="grid grid-cols-[repeat(auto-fill,minmax(150px,1fr))] gap-1.5">
        {shown.map(({ name, condition, risk, objects }) => (
          <li key={name}>
            <button
              type="button"
              aria-expanded={name === unfolded}
              title={condition.why ?? risk?.why ?? undefined}
              data-map-object={objects.join(" ")}
              onClick={() => setUnfolded(name === unfolded ? null : name)}
              className="size-full overflow-hidden rounded-md border bg-surface px-2.5 py-1.5 text-left text-dense hover:border-line-strong aria-expanded:border-text"
            >
              <span className="flex items-center justify-between gap-2">
                <span className="truncate font-medium">{name}</span>
                <ChevronRight
                  aria-hidden
                  className={clsx("size-3.5 shrink-0 text-muted", name === unfolded && "rotate-90")}
                />
              </span>
              <State role={condition.role} word={condition.word} className="mr-2 text-[12px]" />
              {risk ? <State role={risk.role} word={risk.word} className="text-[12px]" /> : null}
            </button>
          </li>
        ))}
      </ul>
      {shown.length < clusters.length ? (
        <TextLink href="/services" className="text-dense">
          {count(clusters.length - shown.length)} more
        </TextLink>
      ) : null}
      {clusters.find(({ name }) => name === unfolded)?.picture}
    </>
  );
}
