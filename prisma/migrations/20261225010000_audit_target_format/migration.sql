-- Targets that exist go on getting rows of an NDJSON export.
ALTER TABLE "AuditTarget" ADD COLUMN "format" TEXT NOT NULL DEFAULT 'ndjson';
