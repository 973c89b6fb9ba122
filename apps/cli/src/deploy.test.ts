import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";

it("Ctrl-C ends the wait, and says that the deployment continues", () => {
  const program = `const { waitForDeployment } = await import(${JSON.stringify(`${import.meta.dirname}/deploy.ts`)});
    const view = { id: "0123456789abcdef", state: "running" };
    const query = async () => (process.kill(process.pid, "SIGINT"), view);
    await waitForDeployment({ deployments: { get: { query } } }, view);`;
  const { signal, stderr } = spawnSync(process.execPath, ["--input-type=module", "-e", program], {
    encoding: "utf8",
    timeout: 30_000,
  });
  expect([signal, stderr]).toEqual([
    "SIGINT",
    expect.stringMatching(/continues on the controller[^]*deployments cancel 01234567\n/),
  ]);
});
