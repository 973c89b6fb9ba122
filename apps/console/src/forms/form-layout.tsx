/** The layout of every form, with the buttons that add its change or a removal to the draft. */

import { type Path, plainAt } from "@bulkhead/core/draft/plain-data";
import { nameProblem } from "@bulkhead/core/fleet";
import { buttonVariants } from "@bulkhead/ui/button-variants.ts";
import { Page } from "@bulkhead/ui/page.tsx";
import { type ReactNode, useEffect, useRef } from "react";
import { type FieldValues, FormProvider, type UseFormReturn, useFormContext } from "react-hook-form";
import { ActionButton } from "../actions/action-button.tsx";
import { Link } from "../link.tsx";
import { goTo } from "../navigation.ts";
import { draftPath, mscsPath, wlbsPath } from "../paths.ts";
import type { Edit } from "./edit.ts";
import { toFieldText } from "./field-text.ts";
import { useOpenedDraft } from "./form-page.tsx";
import { SecretScope } from "./secrets/field-secrets.tsx";
import { useEdits } from "./use-edits.tsx";

interface Removal {
  label: string;
  /** The edit, or the URL of a page that asks first. */
  edit: (() => Edit) | string;
  blockedBy?: string | null;
  /** The other objects that are removed with it. */
  note?: string | null;
}

interface FormLayoutProps<V extends FieldValues> {
  title: string;
  lead: string;
  tier: keyof typeof placePaths;
  /** The cluster or pair that is edited, or null for a new one. */
  cluster: string | null;
  form: UseFormReturn<V>;
  /** The object that the value `name` renames, after `toEdit` has changed it under its old name. */
  renames?: Path | null;
  /** May throw an error for the user. */
  toEdit: (values: V) => Edit;
  /** Runs before the edit is added, which it prevents by resolving with false. */
  prepare?: () => Promise<boolean>;
  /** The page that follows the form. Default: the draft. */
  next?: (values: V) => string;
  /** Why the form cannot be submitted. */
  blockedBy?: string | null;
  removal?: Removal | null;
  children: ReactNode;
}

const placePaths = { wlbs: wlbsPath, mscs: mscsPath };

export function FormLayout<V extends FieldValues>(props: FormLayoutProps<V>) {
  const { title, tier, cluster, form, removal, renames } = props;
  const { deployedFile } = useOpenedDraft();
  const { add, notices } = useEdits();
  const element = useRef<HTMLFormElement>(null);
  const { submitCount, isSubmitting } = form.formState;
  // An invalid field may be in a collapsed section.
  useEffect(() => {
    if (submitCount === 0) return;
    const invalid = element.current?.querySelector<HTMLElement>("[aria-invalid]");
    invalid?.closest("details:not([open])")?.setAttribute("open", "");
    if (invalid?.closest("details")) invalid.focus();
  }, [submitCount]);
  const back =
    cluster === null
      ? { label: "Services", href: "/services" }
      : {
          label: cluster,
          href: plainAt(deployedFile, tier, cluster) ? placePaths[tier](cluster) : draftPath,
        };
  const submit = async (values: V): Promise<void> => {
    if (props.prepare && !(await props.prepare())) return;
    const name = toFieldText(values["name"]);
    const rename = renames && name !== renames.at(-1) ? { path: renames, name } : undefined;
    add(() => props.toEdit(values), props.next?.(values), rename);
  };
  return (
    <Page title={title} breadcrumb={<Link href={back.href}>{back.label}</Link>} lead={props.lead}>
      <FormProvider {...form}>
        <form
          ref={element}
          aria-label={title}
          className="grid max-w-2xl grid-cols-[minmax(0,1fr)] gap-6"
          onSubmit={(event) => void form.handleSubmit(submit)(event)}
        >
          <ClusterScope cluster={renames?.length === 2 ? null : cluster}>{props.children}</ClusterScope>
          {notices}
          <div className="grid gap-3 border-t pt-4">
            <div className="flex flex-wrap items-center gap-2">
              <ActionButton
                needs="deploy"
                type="submit"
                variant="primary"
                disabled={props.prepare && isSubmitting}
                blockedBy={props.blockedBy}
              >
                Add to draft
              </ActionButton>
              <Link href={back.href} className={buttonVariants({})}>
                Cancel
              </Link>
              <span className="flex-1" />
              {removal ? (
                <ActionButton
                  needs="deploy"
                  variant="danger"
                  blockedBy={removal.blockedBy}
                  onClick={() => (typeof removal.edit === "string" ? goTo(removal.edit) : add(removal.edit))}
                >
                  {removal.label}
                </ActionButton>
              ) : null}
            </div>
            <p className="text-dense text-muted">
              Nothing is deployed until you plan and apply the draft. {removal?.blockedBy ?? removal?.note}
            </p>
          </div>
        </form>
      </FormProvider>
    </Page>
  );
}

/** @param cluster Null if it is the name in the form. */
function ClusterScope({ cluster, children }: { cluster: string | null; children: ReactNode }) {
  const typed = toFieldText(useFormContext().watch("name"));
  return (
    <SecretScope value={cluster ?? (nameProblem("cluster", typed) ? "" : typed)}>{children}</SecretScope>
  );
}
