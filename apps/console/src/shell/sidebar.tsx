/** The sidebar: a link to each top-level page, with a dot if that page needs attention. */

import type { StateRole } from "@bulkhead/ui/state.tsx";
import { clsx } from "clsx";
import {
  Activity,
  BellRing,
  BookOpen,
  LayoutDashboard,
  type LucideIcon,
  Rocket,
  ScrollText,
  Server,
  Settings,
  ShieldCheck,
} from "lucide-react";
import { useRouter } from "next/router";
import { Link } from "../link.tsx";
import { useFleet } from "../live/live-provider.tsx";
import { Logo } from "../logo.tsx";
import { navPages, type PageId } from "../paths.ts";
import { sidebarRoles } from "./sidebar-roles.ts";

const icons: Record<PageId, LucideIcon> = {
  overview: LayoutDashboard,
  services: Activity,
  machines: Server,
  incidents: BellRing,
  changes: Rocket,
  readiness: ShieldCheck,
  audit: ScrollText,
  settings: Settings,
};

export const pageIcon = (id: PageId): LucideIcon => icons[id];

/** Static pages next to the console, which its router cannot open. */
export const manualPath = "/manual";

const marks: Partial<Record<StateRole, { dot: string; word: string }>> = {
  bad: { dot: "bg-bad-fill", word: "needs attention" },
  warn: { dot: "bg-warn", word: "warning" },
  unknown: { dot: "hatched-dense border border-off", word: "state unknown" },
};

const noop = () => {};

/** @param onNavigate Called after a link is clicked, to close the drawer on narrow screens. */
export function Sidebar({ onNavigate = noop }: { onNavigate?: () => void }) {
  const { pathname } = useRouter();
  const fleet = useFleet();
  const roles = fleet ? sidebarRoles(fleet) : {};
  return (
    <nav aria-label="Main" className="flex h-full flex-col gap-4 px-3 py-3.5">
      <Link
        href="/"
        onClick={onNavigate}
        className="flex items-center gap-2.5 rounded-md px-2 py-1 text-[15px] font-semibold tracking-[-0.01em]"
      >
        <Logo className="size-5" /> Bulkhead
      </Link>
      <ul className="grid gap-0.5">
        {navPages.map((page) => (
          <SidebarItem
            key={page.id}
            page={page}
            here={page.path === "/" ? pathname === "/" : isInside(pathname, page.path)}
            role={roles[page.id]}
            onNavigate={onNavigate}
          />
        ))}
      </ul>
      <a
        href={manualPath}
        target="_blank"
        rel="noopener"
        className="mt-auto flex h-8 shrink-0 items-center gap-2.5 rounded-md px-2 text-dense text-muted transition-colors hover:bg-line/45 hover:text-text"
      >
        <BookOpen aria-hidden className="size-4" strokeWidth={1.75} />
        Manual <span className="sr-only">(opens in a new tab)</span>
      </a>
    </nav>
  );
}

const isInside = (pathname: string, path: string) => pathname === path || pathname.startsWith(`${path}/`);

interface SidebarItemProps {
  page: (typeof navPages)[number];
  here: boolean;
  role: StateRole | undefined;
  onNavigate: () => void;
}

function SidebarItem({ page, here, role, onNavigate }: SidebarItemProps) {
  const Icon = icons[page.id];
  const mark = role ? marks[role] : undefined;
  return (
    <li>
      <Link
        href={page.path}
        onClick={onNavigate}
        aria-current={here ? "page" : undefined}
        className={clsx(
          "flex h-8 items-center gap-2.5 rounded-md px-2 text-dense transition-colors hover:bg-line/45 hover:text-text",
          here ? "bg-line/60 font-medium text-text" : "text-muted",
        )}
      >
        <Icon aria-hidden className="size-4" strokeWidth={1.75} />
        <span className="flex-1">{page.label}</span>
        {mark ? (
          <span className={clsx("size-2 rounded-full", mark.dot)}>
            <span className="sr-only">{mark.word}</span>
          </span>
        ) : null}
      </Link>
    </li>
  );
}
