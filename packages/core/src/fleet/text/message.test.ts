import { expect, it, vi } from "vitest";
import { defineMessages, type Message, messageKey, render } from "./message.ts";

const lost = vi.fn((node: string) => `${node} is lost`);
const say = defineMessages({ lost, down: (why: Message) => `It is down: ${render(why)}.` });

it("renders nothing until asked to, and then also the messages among the arguments", () => {
  const message = say("down", say("lost", "db-1"));
  expect(lost).not.toHaveBeenCalled();
  expect(render(message)).toBe("It is down: db-1 is lost.");
});

it("identifies a message by its code and arguments", () => {
  const reworded = defineMessages({ lost: (node: string) => `no answer from ${node}` });
  expect(messageKey(reworded("lost", "db-1"))).toBe(messageKey(say("lost", "db-1")));
  expect(messageKey(say("down", say("lost", "db-1")))).not.toBe(messageKey(say("down", say("lost", "db-2"))));
});
