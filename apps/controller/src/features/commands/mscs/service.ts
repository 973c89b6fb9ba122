/** The `mscs` part of the API context: commands and queries for pairs. */
import type { ApiContext } from "@bulkhead/api";
import { command, commandWarnings } from "./command.ts";
import { move } from "./move.ts";
import type { MscsServiceOptions } from "./pairs.ts";
import { pairQueries } from "./queries.ts";
import { resolveNames } from "./resolve-names.ts";
import { validate } from "./validate.ts";
import { whatIf } from "./what-if.ts";

export function mscsService(options: MscsServiceOptions): ApiContext["mscs"] {
  const { db } = options;
  const named = <T extends { cluster: string | null }>(input: T) => resolveNames(options.fleetCache, input);
  const { drift, agents, agentForm, history, ...others } = pairQueries(options);
  return {
    move: (actor, input) => move(options, actor, named(input)),
    command: (actor, input) => command(options, actor, named(input)),
    warnings: (input) => commandWarnings(options, named(input)),
    whatIf: (input) => whatIf(options, named(input)),
    ...others,
    history: (input) => history(named(input)),
    drift: (cluster) => drift(named({ cluster }).cluster),
    agents: (cluster) => agents(named({ cluster }).cluster),
    agentForm: (input) => agentForm(named(input)),
    validate: (actor, input) => validate(options, actor, named(input)),
    async validations(input) {
      const { cluster, ...page } = named(input);
      return (await db.mscs.validations({ pair: cluster, ...page })).map(({ report }) => report);
    },
    async validation(id) {
      return (await db.mscs.validation(id))?.report ?? null;
    },
  };
}
