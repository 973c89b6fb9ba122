/** Tabs implemented as links. Each has its own URL and shows an indicator if it needs attention. They wrap on a phone. */
import { cn } from "@bulkhead/ui/cn.ts";
import { StateIcon, type StateRole } from "@bulkhead/ui/state.tsx";
import { Link } from "../link.tsx";

const indicatorLabels: Partial<Record<StateRole, string>> = {
  bad: "needs attention",
  warn: "warning",
  active: "in progress",
  unknown: "state unknown",
  off: "stopped or disabled",
};

export interface ViewTab {
  id: string;
  label: string;
  href: string;
  /** The worst state in the tab, or undefined if it has none. */
  role?: StateRole | undefined;
}

/** @param here The ID of the current tab. */
export function ViewTabs({ label, tabs, here }: { label: string; tabs: readonly ViewTab[]; here: string }) {
  return (
    <nav aria-label={label} className="-mb-2 min-w-0 border-b">
      <ul className="flex flex-wrap gap-x-1">
        {tabs.map((tab) => (
          <li key={tab.id}>
            <Link
              href={tab.href}
              scroll={false}
              aria-current={tab.id === here ? "page" : undefined}
              className={cn(
                "relative -mb-px flex h-9 items-center border-b-2 border-transparent px-2.5 text-dense sm:px-3.5 text-muted hover:text-text focus-visible:-outline-offset-2",
                tab.id === here && "border-text font-medium text-text",
              )}
            >
              {tab.label}
              <Indicator role={tab.role} />
            </Link>
          </li>
        ))}
      </ul>
    </nav>
  );
}

/** Positioned in the corner, so the tabs don't shift when it appears. */
function Indicator({ role }: { role: StateRole | undefined }) {
  const word = role ? indicatorLabels[role] : undefined;
  if (!role || !word) return null;
  return (
    <span className="absolute top-1 -right-0.5 sm:right-0.5 inline-flex">
      <StateIcon role={role} className="size-3!" />
      <span className="sr-only">{word}</span>
    </span>
  );
}
