/**
 * Compares the loss of a host with Patroni, without a fence device and at the presets that the manual recommends. Needs a lab that was
 * started with `--pairs replicated-and-by-hand`.
 */
import type { Row } from "@bulkhead/testkit/results/rows";
import { deploy, steadyTraffic, webHosts, withoutFencing, withTiming } from "../fleet.ts";
import { inNode, lab } from "../system.ts";
import { type MscsBenchmark, measureAlternating, ratio, rowOf } from "./measure.ts";
import { type Disruption, ourReplicated, powerLoss } from "./pairs.ts";
import { rebuildsRow, setUpPatroni, tightestPatroni } from "./patroni.ts";

const figure = "host-loss";

/** In this order, because a pair can raise its timers while it runs. */
const goals = { metal: 0.22, virtual: 0.33 };

const commit = "INSERT INTO visits VALUES ('bench', 1) ON CONFLICT (host) DO UPDATE SET count = 1";

const replicaLoss: Disruption = {
  act: (_pair, _owner, replica) => lab({ verb: "kill", node: replica }),
  watch: (_, owner) =>
    Promise.resolve(async () => (await inNode(owner, ["psql", "-XqU", "shop", "-c", commit])).code === 0),
};

export const hostLoss: MscsBenchmark = {
  name: figure,
  title: "replicated PostgreSQL without a fence device against Patroni: a host loses power",
  async run(context) {
    await steadyTraffic("stop");
    // The front tier takes no part, and would use a fifth of two cores.
    for (const node of webHosts) await lab({ verb: "kill", node });
    await setUpPatroni();
    // Patroni's time follows from its timers, so one series serves for all rows.
    const [theirs = []] = await measureAlternating([tightestPatroni], context, powerLoss);
    const rows: Row[] = [];
    for (const [timing, goal] of Object.entries(goals)) {
      await ourReplicated.restore();
      await deploy((yaml) => withTiming(withoutFencing(yaml), timing));
      for (const [role, disruption] of Object.entries({ primary: powerLoss, replica: replicaLoss })) {
        const what = `${role}'s host is lost, timing: ${timing}`;
        context.log(what);
        const [ours = []] = await measureAlternating([ourReplicated], context, disruption);
        const label = {
          figure,
          what,
          note: "against Patroni's loss of its primary",
          baseline: tightestPatroni.name,
        };
        rows.push(rowOf(label, [ours, theirs], ratio({ goal, limit: 0.7 })));
      }
    }
    return [...rows, rebuildsRow(figure)];
  },
};
