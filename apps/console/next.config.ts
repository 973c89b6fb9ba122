/** The console is a static export: the controller serves it on its own origin, there is no server code in it. */
import path from "node:path";
import type { NextConfig } from "next";

const root = path.join(import.meta.dirname, "../..");

/** tRPC's built files bring its server along. From its source files the bundler takes only those that are used. */
const trpcSources = Object.fromEntries(
  [
    "client/index",
    "tanstack-react-query/index",
    "server/index",
    "server/observable/index",
    "server/rpc",
    "server/unstable-core-do-not-import",
    "server/vendor/is-plain-object",
  ].map((entry) => [
    `@trpc/${entry.replace(/\/index$/, "")}`,
    `../../node_modules/@trpc/${entry.replace("/", "/src/")}.ts`,
  ]),
);

const config: NextConfig = {
  output: "export",
  outputFileTracingRoot: root,
  turbopack: { root, resolveAlias: trpcSources },
  transpilePackages: [
    "@bulkhead/api",
    "@bulkhead/core",
    "@bulkhead/ui",
    "@trpc/client",
    "@trpc/server",
    "@trpc/tanstack-react-query",
  ],
  // `tsc -p` checks the types in its own step, with the compiler that the whole workspace uses.
  typescript: { ignoreBuildErrors: true },
  experimental: {
    // It finds pages of the App Router, and there are none.
    clientRouterFilter: false,
    // Few large files compress better than many small ones.
    turbopackChunking: {
      priorityRoutes: [/^\/$/],
      firstPageLoadPriority: 1,
      minChunkSize: 2e6,
      maxMergeChunkSize: 4e6,
    },
  },
  devIndicators: false,
  poweredByHeader: false,
};

export default config;
