/** The frame of every form of the back tier: one column, what comes next, and the way out. */
import { errorText } from "@bulkhead/core/fleet";
import { Button } from "@bulkhead/ui/button.tsx";
import { buttonLook } from "@bulkhead/ui/button-look.ts";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { Page } from "@bulkhead/ui/page.tsx";
import { type ReactNode, useState } from "react";
import { type FieldValues, FormProvider, type UseFormReturn } from "react-hook-form";
import { without } from "../../fleet-file/fleet-document.ts";
import { useEditor } from "../../fleet-file/use-fleet-file.ts";
import { Link } from "../../link.tsx";
import { mscsPath } from "../../places.ts";
import { type Keys, patched } from "./file-patch.ts";

export interface FormFrameProps<V extends FieldValues & { name: string }> {
  yaml: string;
  what: "pair" | "group" | "resource";
  /** Null = a new one. */
  name: string | null;
  /** Where objects of this kind stand in the fleet file. */
  path: readonly string[];
  /** The pair of a group, the group of a resource. */
  place?: string;
  lead: string;
  form: UseFormReturn<V>;
  before: V;
  /** What the fleet file is to say of these values. */
  toFile: (values: V) => Keys;
  /** The page of the pair, where one came from; null = there is none yet. */
  pair: string | null;
  children: ReactNode;
}

export function FormFrame<V extends FieldValues & { name: string }>(props: FormFrameProps<V>) {
  const { yaml, what, name, path, place, form, before, toFile, pair } = props;
  const toEditor = useEditor();
  const [problem, setProblem] = useState<string | null>(null);
  const isInside = place !== undefined && place !== pair;
  const title = name === null ? `New ${what}${isInside ? ` in ${place}` : ""}` : `Edit ${name}`;
  const back = pair === null ? "/failover" : mscsPath(pair);
  const write = (change: () => string, said: string) => {
    try {
      toEditor(change(), said);
    } catch (error) {
      setProblem(errorText(error));
    }
  };
  const submit = (values: V) =>
    write(
      () => patched(yaml, [...path, values.name], { before: toFile(before), now: toFile(values) }),
      name === null
        ? `New ${what} ${values.name}${place ? ` in ${place}` : ""}`
        : `Changes to ${what} ${name}${place ? ` of ${place}` : ""}`,
    );
  return (
    <Page title={title} trail={<Link href={back}>{pair ?? "Failover"}</Link>} lead={props.lead}>
      <FormProvider {...form}>
        <form
          aria-label={title}
          className="grid max-w-2xl grid-cols-[minmax(0,1fr)] gap-6"
          onSubmit={(event) => void form.handleSubmit(submit)(event)}
        >
          {props.children}
          {problem ? <Notice role="bad" title={problem} live /> : null}
          <div className="flex flex-wrap items-center gap-2 border-t pt-4">
            <Button type="submit" look="primary">
              Update the fleet file
            </Button>
            <Link href={back} className={buttonLook({})}>
              Cancel
            </Link>
            <span className="flex-1" />
            {name === null ? null : (
              <Button
                look="danger"
                onClick={() => write(() => without(yaml, [...path, name]), `Removal of ${what} ${name}`)}
              >
                Remove {name}
              </Button>
            )}
          </div>
          <p className="text-dense text-muted">
            This opens the editor with your change. Nothing is deployed before you plan and apply it.
          </p>
        </form>
      </FormProvider>
    </Page>
  );
}
