/** PgBouncer is optional. Without it, the web application connects to the database itself, and fails requests during a move. */
import { existsSync } from "node:fs";

export const poolerPath = "/usr/sbin/pgbouncer";

export const hasPooler = (): boolean => existsSync(poolerPath);
