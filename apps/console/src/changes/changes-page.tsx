/** Routes to the list of changes, a single change or the draft. */

import { DeploymentPage } from "../deployments/deployment-page.tsx";
import { NewDeployment } from "../deployments/new-deployment.tsx";
import { DrillPage } from "../drills/drill-page.tsx";
import { useSearchParams } from "../navigation.ts";
import { RunPage } from "../patching/run-page.tsx";
import { ChangeList } from "./change-list.tsx";

export function ChangesPage() {
  const query = useSearchParams();
  const [id, job, drill] = [query.get("id"), query.get("job"), query.get("drill")];
  if (query.has("new")) return <NewDeployment view="editor" />;
  if (query.has("draft")) return <NewDeployment view="forms" />;
  if (id) return <DeploymentPage key={id} id={id} />;
  if (job) return <RunPage key={job} id={job} />;
  return drill ? <DrillPage key={drill} id={drill} /> : <ChangeList />;
}
