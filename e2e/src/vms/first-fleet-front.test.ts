/** The first fleet's front cluster. */
import { afterAll, beforeAll, expect, it } from "vitest";
import { applyFirstFleet } from "../machines/steps.ts";
import { createServer, drill, forEmulation, spareAddress, useRouter } from "./first-fleet.ts";
import { enroll } from "./steps.ts";
import { expectServing, visit } from "./visits.ts";
import { Vm } from "./vm.ts";

const web1 = new Vm("web-1", 1);
const web2 = new Vm("web-2", 2);
const hosts = [web1, web2];

useRouter();
beforeAll(() => Promise.all(hosts.map((vm) => createServer(vm, "front"))));
afterAll(() => Promise.all(hosts.map((vm) => vm.switchPower("off"))));

it("has a router that does not deliver to a multicast MAC", async () => {
  const rewrite = `arp saddr ip ${spareAddress} arp saddr ether set 01:00:5e:00:00:01`;
  const accept = `ip daddr ${spareAddress} meta pkttype set host`;
  await web1.sh(`
      ip address add ${spareAddress}/32 dev ens3
      nft 'table arp test { chain out { type filter hook output priority 0; ${rewrite}; }; }'
      nft 'table ip test { chain in { type filter hook prerouting priority 0; ${accept}; }; }'`);
  expect(await web2.sh(`curl -fsS -m 30 http://${spareAddress}/`)).toBe(web1.name);
  expect(await visit(spareAddress)).toBe("failed");
  await web1.sh(`nft flush ruleset; ip address del ${spareAddress}/32 dev ens3`);
});

it("serves clients", async () => {
  await Promise.all(hosts.map(enroll));
  await applyFirstFleet({ without: ["mscs"], adapt: forEmulation });
  await expectServing(...hosts);
});

it("passes a drill", async () => {
  await drill();
  await expectServing(...hosts);
});
