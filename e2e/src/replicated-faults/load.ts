/** Updates rows beside the writer, at about 1 MB of WAL per second, so that a rewind and a recovery have work to do. */
import { outputOf } from "../system.ts";

const unit = "write-load";
const transaction = `\\set first random(1, 9980)
UPDATE load SET filler = repeat(md5(random()::text), 30) WHERE id BETWEEN :first AND :first + 19;`;

export async function prepareLoad(primary: string): Promise<void> {
  const table = `DROP TABLE IF EXISTS load; CREATE TABLE load (id int PRIMARY KEY, filler text) WITH (fillfactor = 50);
    INSERT INTO load SELECT generate_series(1, 10000), repeat('-', 960); ALTER TABLE load OWNER TO shop`;
  await outputOf(primary, ["psql", "-XqU", "postgres", "-d", "shop", "-c", table]);
  await outputOf("client", ["tee", `/tmp/${unit}.sql`], transaction);
}

/** pgbench exits when it loses its connection. */
export async function setLoad(isOn: boolean): Promise<void> {
  await outputOf("client", ["systemctl", "stop", `${unit}*`]);
  if (!isOn) return;
  const pgbench = `timeout 11 pgbench --no-vacuum --rate=50 --time=10 --file=/tmp/${unit}.sql -h 10.77.0.50 -U shop shop`;
  const loop = `for round in $(seq 600); do ${pgbench} || sleep 0.5; done >/dev/null 2>&1`;
  await outputOf("client", ["systemd-run", "--quiet", "--collect", "--unit", unit, "sh", "-c", loop]);
}
