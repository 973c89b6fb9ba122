/** pgBackRest is optional. Without it, the recommended site has no backups, because its nodes cannot install packages. */
import { existsSync } from "node:fs";

export const backupProgramPath = "/usr/bin/pgbackrest";

export const hasBackupProgram = (): boolean => existsSync(backupProgramPath);
