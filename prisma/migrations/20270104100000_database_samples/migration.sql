-- The load and size of each replicated database over time.
CREATE TABLE "DatabaseSample" (
    "service" TEXT NOT NULL,
    "at" TIMESTAMPTZ(3) NOT NULL,
    "connections" REAL NOT NULL,
    "connectionLimit" REAL NOT NULL,
    "transactionsPerSecond" REAL,
    "oldestTransactionS" REAL NOT NULL,
    "bytes" DOUBLE PRECISION,
    "disk" REAL,
    "lagBytes" DOUBLE PRECISION,

    CONSTRAINT "DatabaseSample_pkey" PRIMARY KEY ("service", "at")
);
