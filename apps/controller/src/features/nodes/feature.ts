/** Enrollment, agent downloads, and the links to the agents. */

import { join } from "node:path";
import type { NodesContext } from "@bulkhead/api";
import type { Base, Feature } from "../../base/feature.ts";
import { productDir, runtimesDir } from "../../base/paths.ts";
import { keyPin } from "../../base/tls/certificate.ts";
import type { SecretsFeature } from "../secrets/feature.ts";
import { registerAgent } from "./agent-routes.ts";
import { CloneTracker } from "./cloned-machines.ts";
import { Confirmations } from "./confirmations.ts";
import { ControllerAddresses } from "./controller-addresses.ts";
import type { Enroller } from "./enroll.ts";
import { AgentHub } from "./links/hub.ts";
import { NewestBundles } from "./newest-bundles.ts";
import { fetchLogs } from "./node-logs.ts";
import { RuntimePacker } from "./runtime-packer.ts";
import { SafetyCheck } from "./safety-check.ts";
import { nodesService } from "./service.ts";

export interface NodesFeature extends Feature {
  hub: AgentHub;
  confirmations: Confirmations;
  bundles: NewestBundles;
  clones: CloneTracker;
  safety: SafetyCheck;
  addresses: ControllerAddresses;
  readLogs: NodesContext["logs"];
}

export async function startNodes(
  base: Base,
  { secrets }: { secrets: SecretsFeature },
): Promise<NodesFeature> {
  const { db, clock, feed, backlog, publicUrl } = base;
  const { signingKey } = base.secrets;
  const state = {
    bundles: new NewestBundles(),
    clones: new CloneTracker(),
    safety: new SafetyCheck(),
    addresses: new ControllerAddresses(clock, feed),
  };
  await Promise.all([
    state.bundles.open(db),
    base.failures.load("the announced addresses", state.addresses.open(db)),
  ]);
  const hub = new AgentHub({
    ...base,
    ...state,
    audit: backlog,
    namedSecrets: secrets.namedSecrets,
    signingKey,
    onClones: () => feed.notify(),
  });
  const confirmations = new Confirmations({ ...base, hub });
  // Behind a proxy, machines see the proxy's certificate.
  const certificate = base.trustedProxies.length === 0 ? base.certificate : null;
  const pin = certificate?.authority ? keyPin(certificate) : null;
  return {
    ...state,
    hub,
    confirmations,
    readLogs: (query) => fetchLogs({ ...base, ...secrets, hub }, query),
    services: (baseUrl) => ({
      nodes: nodesService({ ...base, ...secrets, ...state, hub, signingKey, baseUrl, keyPin: pin }),
    }),
    routes: (app) =>
      registerAgent(app, {
        agentDir: join(productDir, "agents/node"),
        enroller: enrollerOf(base, hub),
        packer: new RuntimePacker(base.dataDir, runtimesDir()),
        publicUrl,
        authority: certificate?.authority ?? null,
      }),
    tick() {
      state.addresses.remind();
      hub.storeLastSeen();
      confirmations.tick();
    },
    flush: () => hub.settled(),
  };
}

function enrollerOf({ db, clock, secrets, fleetCache, live }: Base, hub: AgentHub): Enroller {
  return {
    db,
    clock,
    signingKey: secrets.signingKey,
    isReporting: (node) => hub.isOnline(node),
    hasService: (node) => (fleetCache.policyOf(node)?.service ?? "none") !== "none",
    async onEnrolled(node) {
      await fleetCache.refreshNode(node);
      hub.drop(node, `${node} has enrolled again`);
      live.forget(node);
    },
  };
}
