-- A target's URL may contain a key, so it is stored encrypted and can no longer identify the row. The controller encrypts at its next start.
ALTER TABLE "AuditTarget" RENAME COLUMN "url" TO "id";
ALTER TABLE "AuditTarget" ADD COLUMN "url" TEXT;
UPDATE "AuditTarget" SET "url" = "id";
ALTER TABLE "AuditTarget" ALTER COLUMN "url" SET NOT NULL;
