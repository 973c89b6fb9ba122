ALTER TABLE "EnrolmentToken" ADD COLUMN "issuedAt" TIMESTAMPTZ(3), ADD COLUMN "issuerUserId" TEXT, ADD COLUMN "issuerTokenId" TEXT;
ALTER TABLE "PersonLink" ADD COLUMN "issuedAt" TIMESTAMPTZ(3), ADD COLUMN "issuerUserId" TEXT, ADD COLUMN "issuerTokenId" TEXT;
ALTER TABLE "User" ADD COLUMN "isSuspended" BOOLEAN NOT NULL DEFAULT false;

-- The audit log names the issuer of every open link and enrolment token. None lives longer than 30 days.
CREATE TABLE issued AS
WITH event AS MATERIALIZED (
  SELECT "action", "objectName" AS subject, "at", "body"::json -> 'actor' AS actor, "body"::json -> 'detail' ->> 'expiresAt' AS expiry
  FROM "AuditEvent"
  WHERE "at" > now() - interval '31 days' AND "outcome" = 'done'
    AND "action" IN ('node.create-token', 'people.invite', 'people.reset-password')
)
SELECT subject, event."at", "action" = 'node.create-token' AS "isEnrolment",
  CASE WHEN "action" = 'node.create-token' THEN expiry::timestamptz ELSE timestamptz 'epoch' + (expiry || ' milliseconds')::interval END AS "expiresAt",
  person."id" AS "userId", token."id" AS "tokenId",
  coalesce(CASE WHEN actor ->> 'kind' = 'token' THEN token."role" = 'admin' AND token."clusters" IS NULL
    ELSE person."role" = 'admin' AND person."clusters" IS NULL AND NOT person."isBlocked" END, false) AS "isStillAdmin"
FROM event
LEFT JOIN "ApiToken" AS token ON actor ->> 'kind' = 'token' AND token."id" = actor ->> 'id'
LEFT JOIN "User" AS person ON person."id" = CASE WHEN actor ->> 'kind' = 'user' THEN actor ->> 'id' ELSE token."userId" END;

-- What a former admin issued is revoked.
UPDATE "EnrolmentToken" AS token SET "issuedAt" = issued."at", "issuerUserId" = "userId", "issuerTokenId" = "tokenId",
  "usedAt" = CASE WHEN NOT "isStillAdmin" THEN now() END, "voidedAt" = CASE WHEN NOT "isStillAdmin" THEN now() END
FROM issued WHERE "isEnrolment" AND subject = token."node" AND issued."expiresAt" = token."expiresAt" AND token."usedAt" IS NULL;

UPDATE "PersonLink" AS link SET "issuedAt" = issued."at", "issuerUserId" = "userId", "issuerTokenId" = "tokenId",
  "expiresAt" = CASE WHEN "isStillAdmin" THEN link."expiresAt" ELSE issued."at" END
FROM issued WHERE NOT "isEnrolment" AND subject = link."email" AND issued."expiresAt" = link."expiresAt";

DROP TABLE issued;
