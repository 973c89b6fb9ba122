/** All benchmarks in the order they run, shortest first. */
import type { Benchmark } from "../benchmark.ts";
import { agentCost } from "./agent-cost.ts";
import { buckets } from "./buckets.ts";
import { direct } from "./direct.ts";
import { filter } from "./filter.ts";
import { haproxy } from "./haproxy.ts";
import { idleHost } from "./idle-host.ts";
import { keptConnections } from "./kept-connections.ts";
import { lostConnections } from "./lost-connections.ts";
import { manyConnections } from "./many-connections.ts";
import { stability } from "./stability.ts";
import { frontLoss, nlb, takeover } from "./takeover.ts";
import { vipPath } from "./vip-path.ts";

export const benchmarks: readonly Benchmark[] = [
  buckets,
  filter,
  vipPath,
  haproxy,
  direct,
  keptConnections,
  agentCost,
  manyConnections,
  idleHost,
  takeover,
  frontLoss,
  lostConnections,
  nlb,
  stability,
];
