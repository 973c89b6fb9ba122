/** The steps of a move and of a rejoin, at which a fault can strike. */
import { groupOwner } from "../fleet.ts";
import { lab, outputOf, until } from "../system.ts";
import { peerOf, startMove } from "./faults.ts";

export interface Moment {
  name: string;
  /** Begins the work on a protected pair, and resolves at this step. */
  reach(primary: string): Promise<unknown>;
}

const state = "/run/resource-agents/bulkhead-sql.db.d";
const runs = (action: string): string => `pgrep -f '[r]eplicated-postgresql ${action}'`;
const hasRole = (role: string): string => `head -n 1 ${state}/role | grep -q ${role}`;
const hasStanding = (standing: string): string =>
  `grep -qw ${standing} /var/lib/postgresql/*/main/bulkhead.state`;

const awaitOn = (node: string, condition: string): Promise<string> =>
  outputOf(node, ["timeout", "55", "sh", "-c", `until ${condition}; do sleep 0.01; done 2>/dev/null`]);

/** The former primary, or the next one. */
type Side = "former" | "next";
const nodeOn = (side: Side, primary: string): string => (side === "former" ? primary : peerOf(primary));

const inMove = (name: string, side: Side, condition: string): Moment => ({
  name: `move-${name}`,
  reach: (primary) => Promise.all([awaitOn(nodeOn(side, primary), condition), startMove()]),
});

const inRejoin = (name: string, side: Side, condition: string): Moment => ({
  name: `rejoin-${name}`,
  async reach(primary) {
    // It keeps writing WAL while it is cut off, so it must be rewound.
    await lab({ verb: "cut", node: primary, link: "all" });
    await until("the replica to take over", async () =>
      (await groupOwner("sql")) === peerOf(primary) ? true : null,
    );
    await lab({ verb: "heal", node: primary });
    await awaitOn(nodeOn(side, primary), condition);
  },
});

/** A condition that could pass between two polls also names the next step. */
export const moments: readonly Moment[] = [
  inMove("demoting", "former", `${runs("demote")} || ${hasRole("standby")}`),
  inMove("stopping", "former", `[ ! -e ${state}/launched ] || ${hasRole("standby")}`),
  inMove("demoted", "former", hasRole("standby")),
  inMove("promoting", "next", `${runs("promote")} || ${hasRole("primary")}`),
  inMove("promoted", "next", hasRole("primary")),
  inRejoin("starting", "former", `${runs("rejoin")} || ${hasStanding("replica")}`),
  inRejoin("rewinding", "former", `[ -d /var/lib/postgresql/*/main.rewinding ] || ${hasStanding("replica")}`),
  inRejoin("following", "former", hasStanding("replica")),
  inRejoin("awaited", "next", `[ -e ${state}/sync ]`),
  inRejoin("offered", "next", hasStanding("shared")),
];
