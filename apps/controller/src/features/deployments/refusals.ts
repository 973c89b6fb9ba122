/** Refusals from planning and applying, other than the placement rules. */

import type { RevertedChanges } from "@bulkhead/api";
import {
  createRefusal,
  createWarning,
  formatList,
  type Refusal,
  type RefusalText,
} from "@bulkhead/core/fleet";
import { shortHash, utcTime } from "@bulkhead/core/format";

export function planUnknown(planId: string): Refusal {
  return createRefusal("B-plan-unknown", [["deployment", planId]], {
    message: `Plan ${planId} does not exist`,
    reason: "Only a stored plan can be applied, so that the deployment matches what was reviewed.",
    fix: "Create a plan from the fleet file and apply it.",
  });
}

export function planHashDiffers(planId: string): Refusal {
  return createRefusal("B-plan-hash", [["deployment", planId]], {
    message: `The hash does not match plan ${planId}`,
    reason: "The hash ensures that the plan you apply is the one you reviewed.",
    fix: "Open the plan again, review its changes, and apply it with the hash shown there.",
  });
}

export function planUnreadable(planId: string): Refusal {
  return createRefusal("B-plan-unreadable", [["deployment", planId]], {
    message: `Plan ${planId} was created from a fleet file that could not be parsed`,
    reason: "There is nothing to apply without a valid fleet file.",
    fix: "Fix the errors listed in the plan, then plan again.",
  });
}

export function unconfirmedRemovals(planId: string, endings: readonly { what: string }[]): Refusal {
  return createRefusal("B-confirm", [["deployment", planId]], {
    message: `The plan removes ${formatList(endings.map(({ what }) => what))}`,
    reason: "Anything that the fleet file leaves out is removed, also by mistake.",
    fix: "If you want that, apply the plan with confirm set to true.",
  });
}

const staleCauses = {
  applied: "another plan has been applied since it was created",
  stopped: "another deployment has stopped since it was created",
  inputs: "a secret or the nodes' inventory has changed since it was created",
};

export function planStale(planId: string, cause: keyof typeof staleCauses): Refusal {
  return createRefusal("B-stale-plan", [["deployment", planId]], {
    message: `Plan ${planId} is out of date: ${staleCauses[cause]}`,
    reason:
      "A plan applies only to the state it was based on, so that admins don't overwrite each other's changes.",
    fix: "Plan the fleet file again, review the changes, and apply the new plan.",
  });
}

export function ambiguousId(prefix: string): Refusal {
  return createRefusal("B-deployment-id", [["deployment", prefix]], {
    message: `More than one deployment ID starts with ${prefix}`,
    reason: "A shortened ID must identify one deployment.",
    fix: "Enter more of the ID.",
  });
}

export function cannotUndo(id: string, why: Pick<RefusalText, "reason" | "fix">): Refusal {
  return createRefusal("B-undo", [["deployment", id]], {
    message: `Deployment ${shortHash(id)} cannot be undone`,
    ...why,
  });
}

const nodeRefs = (nodes: readonly string[]) => nodes.map((name) => ({ kind: "node" as const, name }));

/** A warning, because these nodes don't appear in the plan's changes. */
export function retryWarning(nodes: readonly string[]): Refusal {
  return createWarning("B-retry", nodeRefs(nodes), {
    message: `This plan retries a stopped deployment on ${formatList(nodes)}`,
    reason:
      "The stopped change is still in the fleet file. If it is faulty, it will now reach the remaining nodes.",
    fix: "Fix the cause or undo the change first. To deploy other clusters in the meantime, use --only.",
  });
}

export function behindStoppedRollout(node: string, behind: readonly string[]): Refusal {
  return createRefusal("B-stopped", nodeRefs([node]), {
    message: `${node} cannot get a new policy, because a deployment stopped before it reached ${formatList(behind)}`,
    reason: "A new policy would contain the stopped change.",
    fix: "Fix the cause or undo the change, then apply the fleet file.",
  });
}

/** Only a warning, so that scripts whose file is the source of truth keep working and log it. */
export function revertWarning({ places, by, at }: RevertedChanges): Refusal {
  return createWarning(
    "B-takes-back",
    places.slice(0, 6).map((name) => ({ kind: "fleet", name })),
    {
      message: `This file would undo what ${formatList(by)} deployed: ${formatList(places)}`,
      reason: `It has the settings of an earlier revision there. The last deployment since then was at ${utcTime(at)}.`,
      fix: "If you mean to undo that, ignore this warning. To keep both changes, apply with --merge, or export the fleet file again and redo your change there.",
    },
  );
}

export function notInFile(missing: readonly string[], known: readonly string[]): Refusal {
  const objects = missing.map((name) => ({ kind: "fleet" as const, name }));
  return createRefusal("B-only", objects, {
    message: `The file has no cluster or pair ${formatList(missing)}`,
    reason:
      "With --only, the named clusters and pairs are taken from the file, and everything else stays as deployed.",
    fix: `The file defines: ${formatList(known) || "nothing"}. To remove a cluster or pair, delete it from the complete fleet file (bulkhead export).`,
  });
}
