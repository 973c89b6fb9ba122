/** A replicated pair without a fence device recovers from bans, failed stops and stalled steps, without an admin. */
import { beforeAll, expect, it, onTestFinished } from "vitest";
import { deploy, owner, pauseNode, withoutFencing } from "../fleet.ts";
import { bulkhead, lab } from "../system.ts";
import { disk } from "./one-disk.ts";
import {
  heal,
  isReadOnly,
  lose,
  mscs,
  nextWrite,
  patience,
  protectedPair,
  sh,
  whileWriting,
} from "./pair.ts";

const journal = (node: string) => sh(node, "journalctl -b -o cat");

beforeAll(() => deploy(withoutFencing));

it("keeps the witness's vote with the new primary when the former one returns, but reaches only the witness", async () => {
  const { primary, replica } = await protectedPair();
  const peer = `{ 10.77.0.1${primary.at(-1)}, 10.78.0.1${primary.at(-1)} }`;
  const chain = (hook: string, field: string) =>
    `chain ${hook} { type filter hook ${hook} priority 0; ip ${field} ${peer} drop; };`;
  await whileWriting(async () => {
    await pauseNode(primary);
    await sh(replica, `nft 'table inet split { ${chain("input", "saddr")} ${chain("output", "daddr")} }'`);
    onTestFinished(async () => void (await sh(replica, "nft delete table inet split")));
    await expect.poll(owner, patience).toBe(replica);
    await heal(primary);
    await expect.poll(() => sh(primary, "pgrep -x postgres || :"), patience).toBe("");
  });
});

it("restarts the last node beyond its restart threshold", async () => {
  const { primary, replica } = await protectedPair();
  await lose(replica);
  onTestFinished(async () => void (await heal(replica)));
  await whileWriting(async () => {
    for (let crash = 0; crash < 5; crash += 1) {
      await lab({ verb: "kill-process", node: primary, name: "postgres" });
      await expect.poll(() => isReadOnly(primary), patience).toBe("f");
      await nextWrite();
    }
  });
  expect(await journal(primary)).toContain("retrying a resource");
});

it.each(["replicated-postgresql", "ip-address"])("continues after %s has failed to stop", async (agent) => {
  const { primary } = await protectedPair();
  await mscs("clear", "data");
  const failOnce = '[ "$1" != stop ] || ! rm /run/fail-stop 2>/dev/null || exit 1';
  const file = `/usr/lib/ocf/resource.d/bulkhead/${agent}`;
  await sh(primary, `touch /run/fail-stop; sed -i '1a ${failOnce}' ${file}`);
  onTestFinished(async () => void (await sh(primary, `sed -i /fail-stop/d ${file}`)));
  await whileWriting(async () => {
    if (agent === "ip-address") await bulkhead("mscs", "move", "data:sql", "--deadline", "30s");
    else await lab({ verb: "kill-process", node: primary, name: "postgres" });
    await expect.poll(() => sh(primary, "find /run/fail-stop || :"), patience).toBe("");
  });
  await protectedPair();
});

it("takes over from a primary whose disk stalls during its demotion", async () => {
  const { primary, replica } = await protectedPair();
  await whileWriting(async () => {
    const demotes = "timeout 50 sh -c 'until pgrep -f \"[r]eplicated-postgresql demote\"; do :; done'";
    const stalled = sh(primary, `${demotes}; fsfreeze --freeze ${disk}`);
    const moving = bulkhead("mscs", "move", "data:sql");
    await stalled;
    try {
      await expect.poll(owner, patience).toBe(replica);
      await nextWrite();
    } finally {
      await sh(primary, `fsfreeze --unfreeze ${disk}`);
      await moving;
    }
  });
  await protectedPair();
});
