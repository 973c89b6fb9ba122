/** Deletes expired data. Deployed plans, deployments and the audit log are never deleted. */
import { type Client, toDate } from "../client.ts";
import { expireServiceHistory } from "./service-history.ts";

const dayMs = 86_400_000;

/** Documented in docs/guides/controller.md. */
const retention = {
  plans: { ms: 90 * dayMs, perAuthor: 200 },
  validations: { ms: 90 * dayMs, perPair: 100 },
  /** Measured from expiry. Until then, users can see that a token has expired. */
  tokensMs: 30 * dayMs,
  /** Sign-in rate limits only look back a few minutes. */
  rateLimitsMs: dayMs,
};

/**
 * Plans that were never deployed. Counted per author, so that one busy script does not push out the plans of
 * others.
 */
export function deleteOldPlans(client: Client, now: number): Promise<number> {
  const { ms, perAuthor } = retention.plans;
  return client.$executeRaw`
    delete from "Plan" where "id" in (
      select "id" from (
        select "id", "createdAt", row_number() over (partition by "createdBy" order by "createdAt" desc, "id" desc) as "rank"
        from "Plan" as plan
        where not exists (select from "Deployment" where "planId" = plan."id")
          and not exists (select from "FleetHead" where "planId" = plan."id")
      ) as undeployed
      where "createdAt" < ${toDate(now - ms)} or "rank" > ${perAuthor})`;
}

/** Keeps the reports that a deployment was based on, and the newest of each pair. */
function deleteOldValidations(client: Client, now: number): Promise<number> {
  const { ms, perPair } = retention.validations;
  return client.$executeRaw`
    delete from "ValidationReport" where "deploymentId" is null and "id" in (
      select "id" from (
        select "id", "at", row_number() over (partition by "pair" order by "at" desc, "id" desc) as "rank" from "ValidationReport"
      ) as reports
      where "rank" > 1 and ("at" < ${toDate(now - ms)} or "rank" > ${perPair}))`;
}

/** Returns how many rows of each kind were deleted. */
export async function deleteExpired(client: Client, now: number): Promise<Record<string, number>> {
  const expired = { where: { expiresAt: { lt: toDate(now) } } };
  const longExpired = { where: { expiresAt: { lt: toDate(now - retention.tokensMs) } } };
  const idle = { where: { lastRequest: { lt: now - retention.rateLimitsMs } } };
  return {
    plans: await deleteOldPlans(client, now),
    validations: await deleteOldValidations(client, now),
    apiTokens: (await client.apiToken.deleteMany(longExpired)).count,
    enrolmentTokens: (await client.enrolmentToken.deleteMany(longExpired)).count,
    links: (await client.personLink.deleteMany(longExpired)).count,
    sessions: (await client.session.deleteMany(expired)).count,
    signInCodes:
      (await client.verification.deleteMany(expired)).count +
      (await client.deviceCode.deleteMany(expired)).count,
    rateLimits: (await client.rateLimit.deleteMany(idle)).count,
    ...(await expireServiceHistory(client, now)),
  };
}
