/** Running programs: input, output, timeouts, and the error for a missing program. */
import { expect, it } from "vitest";
import { execute, executeOk, MissingToolError, missingPrograms } from "./execute.ts";

it("passes stdin and returns stdout and stderr", async () => {
  const done = await execute("sh", ["-c", "cat; echo no >&2; exit 3"], { stdin: "yes" });
  expect(done).toEqual({ code: 3, stdout: "yes", stderr: "no\n" });
});

it("kills a program that times out", async () => {
  expect(await execute("sleep", ["60"], { timeoutMs: 50 })).toMatchObject({ code: null });
});

it("lets other work run between the starts of many programs", async () => {
  const order: string[] = [];
  const noteStart = (name: string) => ({
    get timeoutMs() {
      order.push(name);
      setImmediate(() => order.push("other"));
      return 15_000;
    },
  });
  await Promise.all(["a", "b"].map((name) => execute("true", [], noteStart(name))));
  expect(order.slice(0, 3)).toEqual(["a", "other", "b"]);
});

it("names the packages of a missing program", async () => {
  await expect(execute("crm_not_there", [])).rejects.toThrow(
    "apt-get install --no-upgrade --no-install-recommends pacemaker",
  );
  expect(new MissingToolError("corosync-qnetd").message).toContain("recommends corosync-qnetd");
});

it("uses the tool's last output lines as the error", async () => {
  await expect(executeOk(execute, ["sh", "-c", "echo cause >&2; exit 7"])).rejects.toThrow("cause (exit 7)");
  const slow = executeOk(execute, ["sh", "-c", "echo 81ed; exec sleep 60"], { timeoutMs: 300 });
  await expect(slow).rejects.toThrow("sh -c: no message (timed out or killed)");
  const xml = "<errors>\n<error>no plan</error>\n</errors>\n</status>";
  await expect(executeOk(execute, ["sh", "-c", `echo "${xml}"; exit 1`])).rejects.toThrow("no plan (exit 1)");
});

it("sees installed programs", async () => {
  expect(await missingPrograms(["sh", "/bin/sh", "crm_not_there"])).toEqual(["crm_not_there"]);
});
