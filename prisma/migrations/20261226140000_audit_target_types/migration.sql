-- Existing targets stay generic.
ALTER TABLE "AuditTarget"
  ADD COLUMN "type" TEXT NOT NULL DEFAULT 'generic',
  ADD COLUMN "clientCertificate" TEXT,
  ADD COLUMN "resendAfter" BIGINT;

-- A syslog server may have refused everything that counts as delivered. Record where each target began, to start over from there.
UPDATE "AuditTarget" SET "resendAfter" = COALESCE((
  SELECT min(substring("body" FROM '"detail":\{"after":([0-9]{1,15})')::bigint)
  FROM "AuditEvent" WHERE "action" = 'audit.send-to' AND "objectName" = "url"
), 0) WHERE "url" ILIKE 'syslog+tls:%';
