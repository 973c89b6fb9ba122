/** Remembers, for each browser, that the fleet map has explained itself once. */
import { useEffect, useState } from "react";

const storageKey = "bulkhead.map-seen";

/** True until the map is left for the first time. Don't use it in a prerendered component, which has no storage. */
export function useFirstVisit(): boolean {
  const [isFirst] = useState(() => {
    try {
      return localStorage.getItem(storageKey) === null;
    } catch {
      // Without storage, every visit would be the first.
      return false;
    }
  });
  useEffect(() => {
    try {
      localStorage.setItem(storageKey, "yes");
    } catch {
      // The explanations then stay in the text, which does no harm.
    }
  }, []);
  return isFirst;
}
