/** The frame of all pages: title, data access, and the shell, which stays while pages change. */
import { useHydrated } from "@bulkhead/ui/hydrated.ts";
import Head from "next/head";
import "../src/globals.css";
import { Providers } from "../src/api/providers.tsx";
import type { Route } from "../src/route.ts";
import { ConsoleShell } from "../src/shell/console-shell.tsx";

export default function App({ Component }: { Component: Route }) {
  // The query says what a page shows, and the export does not know it.
  const page = useHydrated() ? <Component /> : null;
  return (
    <Providers>
      <Head>
        <title>{Component.title ? `${Component.title} · Bulkhead` : "Bulkhead"}</title>
        <meta name="viewport" content="width=device-width, initial-scale=1" />
      </Head>
      {Component.isBare ? page : <ConsoleShell>{page}</ConsoleShell>}
    </Providers>
  );
}
