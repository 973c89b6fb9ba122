/** The lines of a unit's log that a card quotes. */
import { expect, it } from "vitest";
import { readServerLog } from "./server-log.ts";

const supervisor = ["Control process exited", "Failed with result 'exit-code'", "Failed to start nginx"];
const failedStart = (at: number) => supervisor.map((message) => ({ at, source: "systemd", message }));
const read = (lines: object[]) =>
  readServerLog(async () => ({ lines }) as never, { node: "web-1", unit: "nginx" });

it("quotes the server's own error", async () => {
  const error = { at: 60_000, source: "nginx", message: 'unknown directive "lisen"' };
  expect(await read([{ at: 0, source: "nginx", message: "started" }, error, ...failedStart(60_010)])).toEqual(
    {
      lines: [error.message],
      isOwn: true,
    },
  );
});

it("quotes systemd if the server has written nothing in this attempt", async () => {
  expect(await read(failedStart(60_000))).toEqual({ lines: supervisor, isOwn: false });
});
