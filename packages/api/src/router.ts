/** The root router. The console and the CLI import only its type, `AppRouter`. */
import { alerts, incidents } from "./procedures/alerts.ts";
import { audit } from "./procedures/audit.ts";
import { controllers } from "./procedures/controllers.ts";
import { databases } from "./procedures/databases.ts";
import { deployments } from "./procedures/deployments.ts";
import { doctor } from "./procedures/doctor.ts";
import { drills } from "./procedures/drills.ts";
import { fleet } from "./procedures/fleet.ts";
import { history } from "./procedures/history.ts";
import { jobs } from "./procedures/jobs.ts";
import { work } from "./procedures/maintenance.ts";
import { mscs } from "./procedures/mscs.ts";
import { nodes } from "./procedures/nodes.ts";
import { patch } from "./procedures/patch.ts";
import { credentials, people, session, tokens } from "./procedures/people.ts";
import { intent, plans } from "./procedures/plans.ts";
import { releases } from "./procedures/releases.ts";
import { secrets } from "./procedures/secrets.ts";
import { setup } from "./procedures/setup.ts";
import { signIn } from "./procedures/sign-in.ts";
import { support } from "./procedures/support.ts";
import { clusters, wlbs } from "./procedures/wlbs.ts";
import { router } from "./trpc.ts";

export const appRouter = router({
  session,
  fleet,
  doctor,
  history,
  nodes,
  controllers,
  wlbs,
  clusters,
  mscs,
  databases,
  intent,
  plans,
  deployments,
  jobs,
  patch,
  releases,
  drills,
  secrets,
  incidents,
  alerts,
  audit,
  tokens,
  credentials,
  people,
  setup,
  signIn,
  support,
  work,
});

export type AppRouter = typeof appRouter;
