/**
 * The service module for a node of a pair. It sets up Pacemaker and Corosync, maintains their configuration,
 * runs commands and reports status. The pair does not depend on it: Pacemaker keeps running while the agent
 * is down.
 */

import { join } from "node:path";
import { withPostgresPrograms } from "@bulkhead/agent-postgresql/programs";
import { errorText } from "@bulkhead/core/fleet";
import type { MscsPolicy, Readiness } from "@bulkhead/core/mscs";
import { resolveSecrets } from "@bulkhead/core/secrets";
import { createPacemakerRunner, type PacemakerRunner, withFleetNames } from "@bulkhead/pacemaker";
import { execute, type ModuleContext, missingPrograms, type ServiceModule } from "@bulkhead/runtime";
import { createClientMirror } from "./clients/client-mirror.ts";
import { handleMemberCommand } from "./commands.ts";
import { setCpuWeight } from "./cpu-weight.ts";
import { type ClusterPaths, clusterPaths } from "./files.ts";
import { refuseAddressConflicts } from "./inspector/address-conflicts.ts";
import { checkPolicy } from "./inspector/checked-policy.ts";
import { pairPrograms } from "./inspector/machine.ts";
import { checkPairNode } from "./inspector/prerequisites/catalog.ts";
import { readinessOf } from "./inspector/prerequisites/readiness.ts";
import { createReadinessWatch } from "./inspector/watch.ts";
import { type ActivePolicy, createMember, type Member, releaseMember } from "./member.ts";
import { respondsOnNetwork } from "./operations/running-peer.ts";
import { installPackages } from "./packages.ts";
import type { SetupTools } from "./setup/bring-up.ts";
import { CorosyncConf } from "./setup/corosync-conf.ts";
import { createFencer } from "./watchdog/fencer.ts";
import { createSbdService } from "./watchdog/sbd-service.ts";
import { WatchdogFencing } from "./watchdog/watchdog-fencing.ts";
import { installWitnessKeys } from "./witness/witness-keys.ts";

/** Dependencies that tests can override. */
export interface PairModuleOverrides {
  runner?: (cluster: string) => PacemakerRunner;
  paths?: ClusterPaths;
  installKeys?: SetupTools["installKeys"];
  checkAddresses?: SetupTools["checkAddresses"];
  answers?: SetupTools["answers"];
  clientMirror?: SetupTools["clientMirror"];
  /** Defaults to Pacemaker's subscriptions and alerts. */
  triggers?: SetupTools["triggers"];
  /** Defaults to checking the real machine. */
  preflight?: (policy: MscsPolicy) => Promise<MscsPolicy>;
  /** Defaults to checking the real machine. */
  readiness?: (policy: MscsPolicy) => Promise<Readiness>;
}

/**
 * Creates the service module. Applying a policy reports any missing programs and the packages that provide
 * them.
 */
export function createPairModule(context: ModuleContext, overrides: PairModuleOverrides = {}): ServiceModule {
  let member: Member | null = null;
  let isStopped = false;
  const paths = overrides.paths ?? clusterPaths(context.stateDir);
  const readiness = createReadinessWatch(context, overrides.readiness ?? readinessOf);
  const clientMirror = overrides.clientMirror ?? createClientMirror({ ...context, run: execute });

  /** Reuses the member for a new policy of the same pair, which preserves its operations and history. */
  function enter(active: ActivePolicy): Member {
    const { cluster } = active.policy;
    if (member !== null && member.active.policy.cluster === cluster) {
      member.active = active;
      return member;
    }
    member?.tracker.stop();
    member?.servers.stop();
    member?.redis.stop();
    return createMember(context, toolsOf(runnerOf(cluster)), active);
  }

  /** Provides the network names for the view. */
  function membership(): { node: string; policy: MscsPolicy } | null {
    return member === null ? null : { node: context.node, policy: member.active.policy };
  }

  function runnerOf(cluster: string): PacemakerRunner {
    const run = withFleetNames(execute, membership);
    return overrides.runner?.(cluster) ?? createPacemakerRunner({ cluster, membership, run });
  }

  function toolsOf(runner: PacemakerRunner): SetupTools {
    const { log, clock } = context;
    const installKeys = overrides.installKeys ?? installWitnessKeys;
    const { triggers, answers = respondsOnNetwork } = overrides;
    const checkAddresses =
      overrides.checkAddresses ??
      ((policy, live) => refuseAddressConflicts({ run: execute, node: context.node, policy, live }));
    const common = { runner, paths, log, clock, isStopped: () => isStopped };
    const corosyncConf = new CorosyncConf({ ...common, node: context.node });
    const services = { sbd: createSbdService(execute), fencer: createFencer(execute) };
    const watchdog = new WatchdogFencing({ ...common, node: context.node, ...services });
    return {
      ...common,
      corosyncConf,
      watchdog,
      clientMirror,
      installKeys,
      checkAddresses,
      answers,
      triggers,
    };
  }

  return {
    service: "mscs",

    async apply(policy, secrets) {
      if (policy.service !== "mscs")
        throw new Error(`A node of a pair cannot apply a policy for ${policy.service}`);
      checkMembership(policy.mscs, context.node);
      if (member === null) await setCpuWeight("belowPacemaker", context.log);
      const resolved = await (overrides.preflight ?? preflight(context))(policy.mscs);
      await readiness.watch(resolved);
      const entered = enter({ policy: resolveSecrets(resolved, secrets.named ?? {}), secrets });
      member = entered;
      entered.tracker.start();
      try {
        await entered.apply();
      } catch (error) {
        entered.tracker.setError(errorText(error));
        throw error;
      }
    },

    status() {
      if (member === null) return { service: "none" };
      const tracked = member.tracker.status();
      return {
        service: "mscs",
        mscs: {
          ...tracked,
          view: member.redis.describe(member.servers.describe(tracked.view)),
          ...readiness.status(),
        },
      };
    },

    async observe(depth) {
      if (depth !== "state") await Promise.all([readiness.recheck(), member?.tracker.refresh()]);
      else await member?.tracker.observe();
    },

    command: (verb, args) =>
      member === null
        ? Promise.resolve({
            code: "failed",
            message:
              "This node has no policy: it has not received one yet, or it refused the last one (see `bulkhead nodes`)",
          })
        : handleMemberCommand(member, verb, args),

    async stop({ keepDataPlane }) {
      isStopped = true;
      readiness.stop();
      member?.tracker.stop();
      member?.servers.stop();
      member?.redis.stop();
      const tools = member?.tools ?? toolsOf(runnerOf(""));
      if (!keepDataPlane) {
        await member?.setupQueue.idle();
        await releaseMember(context.stateDir, tools);
        await setCpuWeight("installed", context.log);
      }
      member = null;
    },
  };
}

function preflight(context: ModuleContext): (policy: MscsPolicy) => Promise<MscsPolicy> {
  const { mayInstall = false, log, stateDir } = context;
  const check = async (policy: MscsPolicy, before: MscsPolicy | null) => {
    await checkPairNode(policy, missingPrograms, before);
    return withPostgresPrograms(policy);
  };
  return async (policy) => {
    if (policy.engine === "made" && mayInstall && (await missingPrograms(pairPrograms)).length > 0)
      await installPackages(execute, "pair");
    return checkPolicy(policy, { recordFile: join(stateDir, "checked-policy"), log, check });
  };
}

function checkMembership(policy: MscsPolicy, node: string): void {
  if (policy.nodes.some((member) => member.node === node)) return;
  throw new Error(`Node ${node} is not a member of pair ${policy.cluster} in this policy`);
}
