import { expect, it, vi } from "vitest";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { DuplicateLinks } from "./duplicate-links.ts";
import type { LinkSession } from "./link-session.ts";

/** `onPing` is what the machine behind the first link does. */
function connectAgain(onPing: (close: () => void) => void) {
  const handlers = { holder: () => holder, onSuccessor: vi.fn(), onClones: vi.fn() };
  const clock = new ManualClock();
  const links = new DuplicateLinks(clock, handlers);
  const close = () => {
    holder = null;
    links.ended(first, "web-1");
  };
  const first = { lastFrameMs: 0, ping: () => onPing(close) } as unknown as LinkSession;
  let holder: LinkSession | null = first;
  const second = {} as LinkSession;
  links.add(second, "web-1");
  return { clock, second, ...handlers };
}

it("gives a rebooted machine its link without a delay", () => {
  const { second, onSuccessor } = connectAgain((close) => close());
  expect(onSuccessor.mock.calls).toEqual([[second, []]]);
});

it("gives up a link that stays silent after three seconds", () => {
  const { clock, second, onSuccessor } = connectAgain(() => undefined);
  clock.turn(2_999);
  expect(onSuccessor).not.toHaveBeenCalled();
  clock.turn(1);
  expect(onSuccessor.mock.calls).toEqual([[second, []]]);
});
