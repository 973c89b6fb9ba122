/** Routes to the forms for pairs, groups and resources. */
import { databasePath } from "@bulkhead/core/draft/database-edits";
import { plainAt } from "@bulkhead/core/draft/plain-data";
import { FormPage, NotInFile, useOpenedDraft } from "../../forms/form-page.tsx";
import { useSearchParams } from "../../navigation.ts";
import { BackupForm } from "./backup-form.tsx";
import { DatabaseForm } from "./database-form.tsx";
import { GroupForm } from "./group-form.tsx";
import { GroupWizard } from "./group-wizard.tsx";
import { PairForm } from "./pair-form.tsx";
import { ResourceForm } from "./resource-form.tsx";

export function EditPage() {
  return (
    <FormPage>
      <Form />
    </FormPage>
  );
}

function Form() {
  const query = useSearchParams();
  const { file } = useOpenedDraft();
  const [what, cluster, group, resource] = ["what", "cluster", "group", "resource"].map((key) =>
    query.get(key),
  );
  if (!cluster) return <PairForm name={null} />;
  const lacks = (...path: string[]) => plainAt(file, "mscs", cluster, ...path) === undefined;
  if (lacks()) return <NotInFile what={`pair ${cluster}`} />;
  if (!group) return what === "group" ? <GroupWizard cluster={cluster} /> : <PairForm name={cluster} />;
  if (lacks("groups", group)) return <NotInFile what={`group ${group} in ${cluster}`} />;
  if (what === "settings" || what === "source" || what === "backup") {
    const path = databasePath(file, { cluster, group });
    if (path === null) return <NotInFile what={`replicated database in ${group}`} />;
    const props = { cluster, group };
    return what === "backup" ? (
      <BackupForm {...props} />
    ) : (
      <DatabaseForm {...props} path={path} what={what} />
    );
  }
  if (what !== "resource") return <GroupForm cluster={cluster} name={group} />;
  if (resource && lacks("groups", group, "resources", resource))
    return <NotInFile what={`resource ${resource} in ${group}`} />;
  return <ResourceForm cluster={cluster} group={group} name={resource || null} />;
}
