/** Wraps every page with its title, the data providers and the persistent shell. */
import { useHydrated } from "@bulkhead/ui/hydrated.ts";
import Head from "next/head";
import { useEffect } from "react";
import "../src/globals.css";
import { ignoreRepeatedInput } from "../src/actions/repeated-input.ts";
import { Providers } from "../src/api/providers.tsx";
import type { Route } from "../src/route.ts";
import { ConsoleShell } from "../src/shell/console-shell.tsx";

export default function App({ Component }: { Component: Route }) {
  useEffect(ignoreRepeatedInput, []);
  // Pages depend on the query string, which is unknown at export time.
  const page = useHydrated() ? <Component /> : null;
  const title = Component.title ? `${Component.title} · Bulkhead` : "Bulkhead";
  return (
    <Providers>
      <Head>
        {Component.isBare ? <title>{title}</title> : null}
        <meta name="viewport" content="width=device-width, initial-scale=1" />
      </Head>
      {Component.isBare ? page : <ConsoleShell title={title}>{page}</ConsoleShell>}
    </Providers>
  );
}
