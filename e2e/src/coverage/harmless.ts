/** Ordinary load and brief faults of a database, none of which may cause a failover or an alert. */
import { expect, it } from "vitest";
import { sh } from "../replicated/pair.ts";
import { losePackets, nodeOf, repairLink, type Subject } from "./cells.ts";
import { expectNoAlarm } from "./judge.ts";

export function testHarmlessLoad(subject: Subject): void {
  const { disk } = subject;
  const load = "CREATE TABLE bulk AS SELECT n, md5(n::text) FROM generate_series(1, 300000) AS n";
  const repeat = (script: string): string =>
    `end=$(($(date +%s) + 15)); while [ $(date +%s) -lt $end ]; do ${script}; done`;
  it.each([
    [
      "bulk loads and checkpoints",
      repeat(`psql -U postgres -c '${load}' -c CHECKPOINT -c 'DROP TABLE bulk'`),
    ],
    [
      "backups to the same disk",
      repeat(
        `pg_dumpall -U postgres >${disk}/dump; dd if=/dev/zero of=${disk}/dump bs=1M count=80 conv=fsync; rm ${disk}/dump`,
      ),
    ],
    ["a busy CPU", "for n in $(seq $((2 * $(nproc)))); do timeout 15 sha256sum /dev/zero & done; wait"],
    ["stalls of 3 s", repeat(`fsfreeze --freeze ${disk}; sleep 3; fsfreeze --unfreeze ${disk}; sleep 2`)],
    ["1 % loss", `${losePackets(1)}; sleep 30; ${repairLink}`],
  ])("no alarm from %s", async (_, script) => {
    const node = await nodeOf(subject);
    await expectNoAlarm(() => sh(node, script));
    expect(await nodeOf(subject)).toBe(node);
  });
}
