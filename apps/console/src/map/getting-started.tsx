/** Leads from an empty console to the first service. Each step shows whether it is done. */
import type { FleetSnapshot } from "@bulkhead/api";
import { plural } from "@bulkhead/core/format";
import { Section } from "@bulkhead/ui/page.tsx";
import { State } from "@bulkhead/ui/state.tsx";
import type { ReactNode } from "react";
import { ActionLink } from "../actions/action-link.tsx";
import { useDraft } from "../fleet-file/use-draft.ts";
import { draftPath, newServicePath } from "../paths.ts";

export function GettingStarted({ fleet: { nodes } }: { fleet: FleetSnapshot }) {
  const { draft } = useDraft();
  const step = draft ? 3 : nodes.length > 0 ? 2 : 1;
  const variantOf = (own: number) => (own === step ? "primary" : "plain");
  return (
    <Section title="Set up your fleet">
      <ol className="divide-y rounded-md border bg-surface">
        <Step
          title="1. Enroll your machines"
          done={nodes.length > 0 ? `${plural(nodes.length, "machine")} enrolled` : null}
          text="Run one command on each. A website needs two front hosts. A database needs two nodes and a witness."
        >
          <ActionLink needs="enrol" href="/machines?enrol" variant={variantOf(1)}>
            Enroll machines
          </ActionLink>
        </Step>
        <Step
          title="2. Describe a service"
          done={draft ? `${plural(draft.changes.length, "change")} in your draft` : null}
          text="Say what it is, which machines run it, and which address its clients use."
        >
          <ActionLink needs="deploy" href={newServicePath} variant={variantOf(2)}>
            New service
          </ActionLink>
        </Step>
        <Step
          title="3. Plan and apply"
          done={null}
          text="The plan shows what would change on each machine. After you apply it, your services appear on this page."
        >
          <ActionLink needs="deploy" href={draftPath} variant={variantOf(3)}>
            Review and plan
          </ActionLink>
        </Step>
      </ol>
    </Section>
  );
}

function Step({
  title,
  done,
  text,
  children,
}: {
  title: string;
  done: string | null;
  text: string;
  children: ReactNode;
}) {
  return (
    <li className="flex flex-wrap items-center gap-x-6 gap-y-2 px-4 py-3">
      <div className="min-w-0 flex-1 basis-72">
        <p className="flex flex-wrap items-baseline gap-x-4">
          <span className="font-medium">{title}</span>
          {done ? <State role="ok" word={done} /> : null}
        </p>
        <p className="max-w-[68ch] text-muted">{text}</p>
      </div>
      <div className="flex flex-wrap gap-2">{children}</div>
    </li>
  );
}
