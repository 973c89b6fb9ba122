/** Reads what decides the settings that the doctor proposes for a running server. */

import { chosenSettings, tunedSettings } from "@bulkhead/core/fleet/postgresql";
import type { Tunable } from "@bulkhead/core/mscs";
import { usableMemoryBytes } from "@bulkhead/runtime";
import { type PairDatabase, runningLayout } from "../server/database.ts";
import { diskOf, type Machine } from "../server/machine.ts";
import { literal, queryLocally } from "../server/psql.ts";

const tunableSql = `SELECT json_build_object(
  'hasStatements', EXISTS (SELECT FROM pg_available_extensions WHERE name = 'pg_stat_statements'),
  'assignments', ARRAY(SELECT json_build_array(name, setting) FROM (
    SELECT lower(name) AS name, setting FROM pg_file_settings
    UNION SELECT split_part(item, '=', 1), substr(item, strpos(item, '=') + 1) FROM pg_db_role_setting, unnest(setconfig) item
  ) assigned WHERE name IN (${tunedSettings.map(literal).join()})))`;

export async function readTunable(machine: Machine, target: PairDatabase): Promise<Tunable> {
  const layout = await runningLayout(machine, target);
  const [{ hasStatements, assignments }, { freeBytes }, memoryBytes] = await Promise.all([
    queryLocally<{ hasStatements: boolean; assignments: [string, string][] }>(
      machine.run,
      layout,
      tunableSql,
    ),
    diskOf(machine, `${layout.data}/pg_wal`),
    usableMemoryBytes(),
  ]);
  return { memoryBytes, freeBytes, hasStatements, chosen: chosenSettings(assignments) };
}
