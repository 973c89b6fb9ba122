import { expect, it } from "vitest";
import { ChangeFeed } from "../../base/change-feed.ts";
import { ManualClock } from "../../testing/manual-clock.ts";
import { ControllerAddresses } from "./controller-addresses.ts";
import type { LinkSession } from "./links/link-session.ts";

it("tells the first nodes of a rush at once, and each of the others once when it is over", () => {
  const clock = new ManualClock();
  const addresses = new ControllerAddresses(clock, new ChangeFeed(clock));
  addresses.replace(["https://new.example.org"]);
  const told: number[] = [];
  const nodes = Array.from({ length: 100 }, (_, number) => number);
  for (const number of nodes)
    addresses.connected(`web-${number}`, {
      speaker: {},
      command: () => told.push(number),
    } as unknown as LinkSession);
  addresses.remind();
  expect(told).toEqual(nodes.slice(0, 20));
  addresses.remind();
  addresses.remind();
  expect(told).toEqual(nodes);
});
