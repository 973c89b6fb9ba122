/** The faults that the manual shows on the example site. */
import { setTimeout as pause } from "node:timers/promises";
import { owner, servedBy, snapshot, waitForHealthyPair } from "../fleet.ts";
import { pair, sh, witness } from "../machines/first-site.ts";
import { lab, until } from "../system.ts";
import { showOutputs } from "./outputs.ts";
import { healthySite, onController } from "./site.ts";

/** Shows the fleet as an admin finds it after an alert, and not in the first seconds of a fault. */
async function showLater(state: string): Promise<void> {
  await pause(20_000);
  await showOutputs(state, onController);
}

const waitForProblem = (code: string): Promise<unknown> =>
  until(`the problem ${code}`, async () => {
    const { problems } = await snapshot();
    const found = problems.find((problem) => problem.code === code);
    if (!found) throw new Error(problems.map((problem) => problem.code).join());
    return found;
  });

const waitForState = (id: string, state: string): Promise<unknown> =>
  until(`${id} to be ${state}`, async () => {
    const service = (await snapshot()).services.find((one) => one.id === id);
    if (service?.state !== state) throw new Error(`It is ${service?.state}: ${service?.reason}`);
    return service;
  });

export async function loseWebHost(): Promise<void> {
  await lab({ verb: "kill", node: "web-2" });
  await until("web-1 to serve alone", () => servedBy(["web-1"]));
  await waitForProblem("host-lost");
  await showLater("web-2-off");
  await lab({ verb: "heal", node: "web-2" });
  await healthySite();
}

export async function losePrimary(): Promise<void> {
  await lab({ verb: "kill", node: "db-1" });
  await until("db-2 to take over", async () => ((await owner()) === "db-2" ? true : null));
  await waitForState("data/sql", "degraded");
  await showLater("primary-off");
  await lab({ verb: "heal", node: "db-1" });
  await waitForHealthyPair();
  await waitForState("data/sql", "up");
  await showOutputs("primary-back", onController);
  await healthySite();
}

/** The controller runs on the same machine, so only the witness's own services stop. */
export async function loseWitness(): Promise<void> {
  const units = "bulkhead-agent corosync-qnetd bulkhead-terms";
  await sh(witness, `systemctl stop ${units}`);
  await waitForProblem("not-protected");
  await showLater("witness-off");
  await sh(witness, `systemctl start ${units}`);
  await healthySite();
}

export async function loseBothNodes(): Promise<void> {
  await Promise.all(pair.map((node) => lab({ verb: "kill", node })));
  await waitForState("data/sql", "down");
  await showLater("both-off");
  await Promise.all(pair.map((node) => lab({ verb: "heal", node })));
  await healthySite();
}
