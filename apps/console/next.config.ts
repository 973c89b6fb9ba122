/** The console is a static export with no server code. The controller serves it from its own origin. */
import path from "node:path";
import type { NextConfig } from "next";

const root = path.join(import.meta.dirname, "../..");

const config: NextConfig = {
  output: "export",
  outputFileTracingRoot: root,
  turbopack: { root },
  transpilePackages: ["@bulkhead/api", "@bulkhead/core", "@bulkhead/spec", "@bulkhead/ui"],
  // Types are checked in a separate `tsc -p` step, with the workspace's compiler.
  typescript: { ignoreBuildErrors: true },
  // The build runs once per checkout, and these would add nearly half to its CPU time.
  experimental: { turbopackFileSystemCacheForBuild: false, turbopackSourceMaps: false },
  devIndicators: false,
  poweredByHeader: false,
};

export default config;
