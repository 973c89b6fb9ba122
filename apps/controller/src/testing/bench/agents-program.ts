/** Runs many simulated agents in a separate process, controlled by `agents.ts`. */
import { createLinkClient } from "@bulkhead/net";
import type { BundleEnvelope } from "@bulkhead/protocol";
import type { AgentsCommand, AgentsView } from "./agents.ts";
import { SimulatedAgent } from "./simulated-agent.ts";

const agents: SimulatedAgent[] = [];
/** Response times on the plain WebSockets. */
let answeredAt: number[] = [];

const work: {
  [Name in AgentsCommand["name"]]: (order: Extract<AgentsCommand, { name: Name }>) => Promise<void>;
} = {
  async join({ baseUrl, reports, machines }) {
    const waiting = [...machines];
    const enrolNext = async () => {
      for (let next = waiting.pop(); next; next = waiting.pop()) {
        const agent = new SimulatedAgent({ ...next, baseUrl, reports });
        const { status, body } = await agent.enrol(next.token);
        if (status !== 200) throw new Error(body);
        agent.connect();
        agents.push(agent);
      }
    };
    await Promise.all(Array.from({ length: 4 }, enrolNext));
  },
  async look() {},
  async degrade() {
    for (const agent of agents) agent.isDegraded = true;
  },
  async outage({ isSiteDown }) {
    await Promise.all(agents.map((agent) => agent.setSiteDown(isSiteDown)));
  },
  async dialPlain({ url }) {
    await Promise.all(agents.map((agent) => dialPlain(agent, url)));
    answeredAt = [];
  },
};

/** A plain WebSocket without a controller. Bundles are verified and acknowledged as by a real agent. */
function dialPlain(agent: SimulatedAgent, url: string): Promise<void> {
  return new Promise((resolve) => {
    const link = createLinkClient({
      urls: [url],
      onOpen() {
        link.send(JSON.stringify(agent.envelope));
        resolve();
      },
      onFrame(text) {
        const { payload } = agent.verified(JSON.parse(text) as BundleEnvelope);
        link.send(JSON.stringify({ type: "bundleResult", generation: payload.generation, accepted: true }));
        answeredAt.push(Date.now());
      },
      // Otherwise it would keep reconnecting during the next measurement.
      onClose: (_reason, code) => void (code !== undefined && link.close()),
    });
  });
}

function view(): AgentsView {
  return {
    linked: agents.filter(({ isWelcome }) => isWelcome).length,
    welcomeAt: agents.map((agent) => agent.welcomeAt),
    bundleAt: agents.map(({ name, bundleAt }) => ({ name, at: bundleAt })),
    plainAt: answeredAt,
    closes: agents.flatMap((agent) => agent.closes.splice(0)),
  };
}

process.on("message", ({ id, order }: { id: number; order: AgentsCommand }) => {
  work[order.name](order as never).then(
    () => process.send?.({ id, view: view() }),
    (error: unknown) => process.send?.({ id, problem: String(error) }),
  );
});
process.on("disconnect", () => process.exit());
