/** A stacked bar that shows each host's share of a rule. */

import { percent } from "@bulkhead/core/format";
import { hostColor } from "../../charts/host-color.ts";
import { bucketCount, type Share } from "./bucket-model.ts";

/** Unowned buckets are hatched. Hosts keep a fixed order, so a change only affects segment widths. */
export function DistributionBar({ shares }: { shares: readonly Share[] }) {
  const owned = shares.filter((share) => share.owned > 0);
  const unowned = bucketCount - owned.reduce((sum, share) => sum + share.owned, 0);
  const texts = owned.map((share) => `${share.node} ${percent(share.owned, bucketCount)}`);
  if (unowned > 0) texts.push(`unowned ${percent(unowned, bucketCount)}`);
  return (
    <span
      role="img"
      aria-label={`Distribution: ${texts.join(", ")}`}
      title={texts.join("\n")}
      className="hatched flex h-2.5 overflow-hidden rounded-[3px] bg-line/60"
    >
      {owned.map((share) => (
        <span
          key={share.hostId}
          className="h-full transition-[width] duration-200"
          style={{ width: `${(share.owned / bucketCount) * 100}%`, background: hostColor(share.hostId) }}
        />
      ))}
    </span>
  );
}
