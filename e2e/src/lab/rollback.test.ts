/** Faults during a deployment's watch and its rollback. Each ends in a stated, stable state. */
import { setTimeout as delay } from "node:timers/promises";
import { beforeEach, describe, expect, it } from "vitest";
import { applyEdited, webHosts } from "../fleet.ts";
import { resetLab } from "../reset.ts";
import { bulkhead, lab, tiers, until } from "../system.ts";
import { acceptedBy, finished, startDeployment, statesSince, untilDeployment } from "../truth/deployments.ts";
import { currentFile } from "../truth/round.ts";
import { replacing, shell, systemctl } from "../truth/scenarios.ts";

/** Longer than a watch, so a loop would have started another deployment. */
const quietMs = 5000;
const untilCanary = (id: string) =>
  untilDeployment(id, "to reach a host", (one) => acceptedBy(one).length > 0);
const withProbe = (probe: string) => replacing("{ http: { path: /healthz } }", probe);

describe.skipIf(!tiers.includes("front"))("a deployment with real agents", { tags: "long" }, () => {
  let file: string;

  beforeEach(async () => {
    await resetLab();
    file = await currentFile();
  });

  it("stops if its first host goes offline during the watch, and continues when it is applied again", async () => {
    const changed = withProbe("{ http: { path: /whoami, fall: 10 } }")(file);
    const id = await startDeployment(changed);
    await untilCanary(id);
    await lab({ verb: "kill", node: "web-1" });
    const result = await finished(id);
    expect(result).toMatchObject({ state: "failed", rollbacks: [] });
    expect(result.why).toMatch(/web-1.* not reporting/);
    expect(acceptedBy(result)).toEqual(["web-1"]);
    await delay(quietMs);
    expect(await statesSince(id)).toEqual(["failed"]);

    await lab({ verb: "heal", node: "web-1" });
    await until("web-1 to say why it cannot rejoin", async () =>
      /apply the same plan to all hosts/.exec((await bulkhead("problems")).stdout),
    );
    expect(await applyEdited(() => changed)).toMatchObject({ state: "done" });
  });

  it("is rolled back once if its probe flaps", async () => {
    // Passes twice, then fails twice.
    const script = "echo >> /tmp/flaps; [ $(( ($(wc -l < /tmp/flaps) - 1) % 4 )) -lt 2 ]";
    await shell(webHosts, `printf '#!/bin/sh\\n%s\\n' '${script}' > /opt/flap; chmod +x /opt/flap`);
    const id = await startDeployment(withProbe("{ script: { command: /opt/flap } }")(file));
    const result = await finished(id);
    expect(result).toMatchObject({ state: "failed", rollbacks: [{ state: "done" }] });
    expect(acceptedBy(result)).toEqual(["web-1"]);
    await delay(quietMs);
    expect([await statesSince(id), await currentFile()]).toEqual([["done", "failed"], file]);
  });

  it("says so if the rollback does not bring the service back, and tries nothing else", async () => {
    const id = await startDeployment(withProbe("{ http: { path: /whoami, fall: 10 } }")(file));
    await untilCanary(id);
    await systemctl(["web-1"], "stop", "shop");
    const result = await finished(id);
    expect(result).toMatchObject({ state: "failed", rollbacks: [{ state: "failed" }] });
    expect(result.why).toMatch(/The rollback .* failed.*still doesn't work on web-1/);
    await delay(quietMs);
    expect([await statesSince(id), await currentFile()]).toEqual([["failed", "failed"], file]);
  });
});
