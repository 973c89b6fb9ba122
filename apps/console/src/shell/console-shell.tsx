/** The app shell: sidebar, top bar and page content. It owns the single live subscription. */

import { clsx } from "clsx";
import { Menu as MenuIcon } from "lucide-react";
import { type ReactNode, useRef, useState } from "react";
import { FixProvider } from "../fixes/fix-provider.tsx";
import { DraftBar } from "../fleet-file/draft-bar.tsx";
import { LiveProvider, useFleet, useLive } from "../live/live-provider.tsx";
import { AccountButton } from "./account-button.tsx";
import { CommandPalette } from "./command-palette.tsx";
import { FleetState, StaleNotice } from "./fleet-state.tsx";
import { Sidebar } from "./sidebar.tsx";

/** Wraps every page that requires a session. */
export function ConsoleShell({ title, children }: { title: string; children: ReactNode }) {
  return (
    <LiveProvider>
      <a
        href="#content"
        className="sr-only z-50 rounded-md bg-ink px-3 py-2 text-on-ink focus:not-sr-only focus:fixed focus:top-2 focus:left-2"
      >
        Skip to content
      </a>
      <div className="min-h-dvh lg:grid lg:grid-cols-[212px_1fr]">
        <aside className="hidden border-r bg-sunken lg:block">
          <div className="sticky top-0 h-dvh">
            <Sidebar />
          </div>
        </aside>
        <div className="min-w-0">
          <FixProvider>
            <TopBar title={title} />
            <DraftBar />
            <StaleNotice />
            <Content>{children}</Content>
          </FixProvider>
        </div>
      </div>
    </LiveProvider>
  );
}

/** Grays out the page while disconnected, so stale data doesn't look current. */
function Content({ children }: { children: ReactNode }) {
  const { link } = useLive();
  return (
    <main id="content" tabIndex={-1} className={clsx("outline-none", link === "broken" && "grayscale")}>
      {children}
    </main>
  );
}

function TopBar({ title }: { title: string }) {
  const fleet = useFleet();
  return (
    <header className="sticky top-0 z-30 flex h-13 items-center gap-3 border-b bg-bg/92 px-4 backdrop-blur-sm sm:px-8">
      <Drawer />
      <p className="min-w-0 truncate text-dense font-medium max-sm:hidden">{fleet?.fleetName ?? ""}</p>
      <FleetState title={title} />
      <span className="flex-1" />
      <CommandPalette />
      <AccountButton />
    </header>
  );
}

/** The sidebar on narrow screens. A native dialog keeps the dialog library out of the overview's bundle. */
function Drawer() {
  const dialog = useRef<HTMLDialogElement>(null);
  const [isUsed, setUsed] = useState(false);
  const close = () => dialog.current?.close();
  const open = () => {
    setUsed(true);
    dialog.current?.showModal();
  };
  return (
    <>
      <button
        type="button"
        aria-label="Navigation"
        aria-haspopup="dialog"
        onClick={open}
        className="-ml-1.5 grid size-8 place-items-center rounded-md text-muted hover:bg-sunken lg:hidden"
      >
        <MenuIcon aria-hidden className="size-4.5" />
      </button>
      <dialog
        ref={dialog}
        aria-label="Navigation"
        // A click on the backdrop targets the dialog element itself.
        onClick={({ target }) => target === dialog.current && close()}
        className="h-dvh max-h-none w-64 bg-sunken text-text shadow-(--shadow) transition-transform duration-150 outline-none backdrop:bg-black/35 starting:-translate-x-full"
      >
        {isUsed ? <Sidebar onNavigate={close} /> : null}
      </dialog>
    </>
  );
}
