-- The response time that the outside checks measure on each host. Earlier samples have none.
ALTER TABLE "ServiceSample" ADD COLUMN "responseMs" REAL[];
