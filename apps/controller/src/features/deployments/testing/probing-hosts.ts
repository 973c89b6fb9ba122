/** Makes a story's web hosts report probe verdicts for the policy that they run, as late as a real agent may. */
import type { PortRule } from "@bulkhead/core/wlbs";
import type { FakeAgent } from "../../../testing/fake-agent.ts";
import { fleetYaml } from "../../../testing/fleet-file.ts";
import { memberView, ruleView, wlbsStatus } from "../../../testing/statuses.ts";
import type { Story } from "../../../testing/story.ts";

const webHosts = ["web-1", "web-2", "web-3"];

/** `fleetYaml` with a fast probe on rule http. */
export const withProbe = (path: string, yaml = fleetYaml()): string =>
  yaml.replace("affinity: none }", `affinity: none, probe: { http: { path: ${path}, periodMs: 100 } } }`);

export class ProbingHost {
  /** Whether its server passes a probe of this path. */
  passes = (path: string): boolean => path.startsWith("/ok");
  /** Called after it has accepted a bundle. */
  onAccepted: () => void = () => {};
  readonly agent: FakeAgent;
  /** When the newest probe has its verdict. It follows the clock, so that no later report can overtake it. */
  #verdictAt = Number.POSITIVE_INFINITY;

  constructor(agent: FakeAgent) {
    this.agent = agent;
    const report = agent.report.bind(agent);
    agent.report = () => {
      if (Date.now() < this.#verdictAt) return report();
      this.#verdictAt = Number.POSITIVE_INFINITY;
      this.probe();
    };
    const send = agent.send.bind(agent);
    agent.send = (frame) => {
      send(frame);
      if (frame.type !== "bundleResult" || !frame.accepted) return;
      // Until then, it keeps reporting the verdict of the previous probe.
      this.#announceRules();
      this.#verdictAt = Date.now() + 300;
      this.onAccepted();
    };
  }

  /** The path of rule http's probe in each policy that it has received. */
  get paths(): (string | null)[] {
    return this.agent.bundles.map(({ policy }) =>
      policy.service === "wlbs" ? pathOf(policy.wlbs.rules.find(({ name }) => name === "http")) : null,
    );
  }

  #announceRules(): void {
    const { agent } = this;
    const policy = agent.bundles.at(-1)?.policy;
    if (policy?.service !== "wlbs" || agent.status.service !== "wlbs") return;
    const { wlbs } = agent.status;
    const rules = policy.wlbs.rules.map(
      ({ name }) => wlbs.rules.find((rule) => rule.name === name) ?? ruleView({ name, health: "unknown" }),
    );
    agent.status = { service: "wlbs", wlbs: { ...wlbs, rules } };
  }

  probe(): void {
    const { agent } = this;
    const policy = agent.envelope && agent.verified(agent.envelope).payload.policy;
    if (policy?.service !== "wlbs") return;
    const rules = policy.wlbs.rules.map((rule) => {
      const { name, mode } = rule;
      const path = pathOf(rule);
      if (path === null || mode === "disabled") return ruleView({ name });
      const isHealthy = this.passes(path);
      return ruleView({
        name,
        health: isHealthy ? "healthy" : "failing",
        healthText: isHealthy ? null : "status 404",
      });
    });
    const hostId = webHosts.indexOf(agent.name) + 1;
    const members = [1, 2, 3].map((id) => memberView(id));
    agent.status = wlbsStatus({ isDefaultHost: hostId === 1, hostId, members, rules });
  }
}

function pathOf(rule: PortRule | undefined): string | null {
  const check = rule?.probe?.check;
  if (check?.kind === "script") return check.command;
  return check?.kind === "http" ? check.path : null;
}

export function probingHosts(story: Story): [ProbingHost, ProbingHost, ProbingHost] {
  return webHosts.map((name) => new ProbingHost(story.agent(name))) as [
    ProbingHost,
    ProbingHost,
    ProbingHost,
  ];
}
