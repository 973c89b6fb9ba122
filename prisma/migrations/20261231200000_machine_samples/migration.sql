-- Each machine's usage, and the lag of its replicas, over time.
CREATE TABLE "MachineSample" (
    "node" TEXT NOT NULL,
    "at" TIMESTAMPTZ(3) NOT NULL,
    "cpu" REAL,
    "memory" REAL,
    "disk" REAL,
    "lagBytes" JSONB NOT NULL,

    CONSTRAINT "MachineSample_pkey" PRIMARY KEY ("node", "at")
);
