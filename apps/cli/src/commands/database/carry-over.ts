/** Declares the source's settings for a pair that follows it, and shows what else would differ after a cutover. */

import type { CutoverPlan, DatabaseTarget, DeploymentView } from "@bulkhead/api";
import { hasCarryOver, withCarryOver } from "@bulkhead/core/draft/database-edits";
import { shellWord } from "@bulkhead/core/fleet";
import { readFleetData, withFleetData } from "@bulkhead/spec/document";
import { deployWithSecrets } from "../../deploy-with-secrets.ts";
import { print } from "../../output.ts";
import type { Session } from "../../session.ts";
import { writeLine } from "../../terminal.ts";
import { idOf, targetOf } from "./find.ts";
import { askUnless } from "./job.ts";

export interface Preparation extends Pick<CutoverPlan, "findings"> {
  /** Null if there was nothing to carry over, or if its plan was refused. */
  deployment: DeploymentView | null;
  isReady: boolean;
}

/** Sets the exit code unless the pair is ready for the cutover. */
export async function carryOver(
  session: Session,
  target: DatabaseTarget,
  yes: boolean,
): Promise<Preparation> {
  const api = session.api();
  const compare = (): Promise<CutoverPlan> => api.databases.planCutover.mutate(targetOf(target));
  let plan = await compare();
  let deployment: DeploymentView | null = null;
  if (hasCarryOver(plan)) {
    if (Object.keys(plan.settings).length > 0) writeLine("Carrying over the source's settings.", "stderr");
    if (plan.clients !== null)
      writeLine(
        "Admitting the passwords that the source stores as MD5. All others still use SCRAM.",
        "stderr",
      );
    const current = await api.intent.current.query();
    deployment = await deployWithSecrets(session, {
      yaml: withFleetData(current.yaml, withCarryOver(readFleetData(current.yaml), target, plan)),
      base: current.planHash,
      secrets: [],
      yes,
      confirm: () => askUnless(yes),
    });
    if (deployment?.state === "done") plan = await compare();
  }
  const { findings } = plan;
  const isReady = !hasCarryOver(plan) && !findings.some(({ isError }) => isError);
  for (const { isError, message, fix } of findings)
    writeLine(`${isError ? "Error" : "Warning"}: ${message}\n  Fix: ${fix}`, "stderr");
  if (!isReady) {
    process.exitCode = 1;
    const again = `bulkhead database cutover ${shellWord(idOf(target))} --prepare`;
    writeLine(`A cutover would be refused, so keep the source running. To check again: ${again}`, "stderr");
  }
  return { deployment, findings, isReady };
}

export async function prepareCutover(session: Session, target: DatabaseTarget, yes: boolean): Promise<void> {
  const result = await carryOver(session, target, yes);
  if (session.json()) print(true, result, String);
  else if (result.isReady) writeLine(`${idOf(target)} is ready for the cutover.`);
}
