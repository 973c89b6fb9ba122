CREATE TABLE "Secret" (
    "cluster" TEXT NOT NULL,
    "name" TEXT NOT NULL,
    "version" INTEGER NOT NULL,
    "value" TEXT NOT NULL,
    "setAt" TIMESTAMPTZ(3) NOT NULL,
    "setBy" TEXT NOT NULL,
    "sealedTo" TEXT[],

    CONSTRAINT "Secret_pkey" PRIMARY KEY ("cluster","name","version")
);
