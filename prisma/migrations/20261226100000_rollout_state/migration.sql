-- What a rollout needs in order to resume after a restart of the controller.
ALTER TABLE "Deployment"
  ADD COLUMN "followUps" JSONB NOT NULL DEFAULT '[]',
  ADD COLUMN "halts" JSONB NOT NULL DEFAULT '[]';
