import { afterEach, expect, it, vi } from "vitest";
import { print, step } from "./steps.ts";

afterEach(() => vi.restoreAllMocks());

/** Replaces standard error with a terminal. Returns a function that reads its lines, without the durations. */
function openTerminal(columns: number): () => string[] {
  let written = "";
  const write = (text: string): void => {
    written += text;
  };
  const terminal = { isTTY: true, columns, write } as unknown as typeof process.stderr;
  vi.spyOn(process, "stderr", "get").mockReturnValue(terminal);
  return () =>
    written.split("\n").map((line) => (line.split("\r\x1b[K").at(-1) ?? "").replace(/ +[\d.]+ s /, ""));
}

it("keeps the running steps on the last line of a terminal, cut to its width", async () => {
  const screen = openTerminal(24);
  const { promise, resolve: finish } = Promise.withResolvers<void>();
  const slow = step("Console", () => promise);
  const quick = step("System packages", async () => {});
  expect(screen()).toEqual(["  …  Console, System pa"]);
  await quick;
  print("A message");
  expect(screen()).toEqual(["  ✓ System packages", "A message", "  …  Console"]);
  finish();
  await slow;
  expect(screen()).toEqual(["  ✓ System packages", "A message", "  ✓ Console", ""]);
});
