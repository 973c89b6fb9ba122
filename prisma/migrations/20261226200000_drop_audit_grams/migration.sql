-- Searches scan the events. A block keeps only the root of its part of the hash tree.
ALTER TABLE "AuditBlock" DROP COLUMN "grams";
