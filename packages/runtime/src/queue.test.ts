import { expect, it } from "vitest";
import { createSerialQueue } from "./queue.ts";

it("starts a task only after the previous one has finished, even if that one fails", async () => {
  const queue = createSerialQueue();
  const events: string[] = [];
  let finish = () => {};
  const first = queue.run(async () => {
    events.push("first begins");
    await new Promise<void>((done) => {
      finish = done;
    });
    events.push("first ends");
    throw new Error("broken");
  });
  const second = queue.run(async () => {
    events.push("second begins");
    return 2;
  });
  await Promise.resolve();
  expect(events).toEqual(["first begins"]);
  expect(queue.isIdle()).toBe(false);
  finish();
  await expect(first).rejects.toThrow("broken");
  expect(await second).toBe(2);
  expect(queue.isIdle()).toBe(true);
  expect(events).toEqual(["first begins", "first ends", "second begins"]);
});
