-- A role may be limited to clusters and pairs. Those that exist count in the whole fleet.
ALTER TABLE "User" ADD COLUMN "clusters" TEXT;
ALTER TABLE "ApiToken" ADD COLUMN "clusters" TEXT;
ALTER TABLE "PersonLink" ADD COLUMN "clusters" TEXT;
