/** Saves what a bug report needs, as `bulkhead support-bundle` does. */

import { archiveName, packBundle } from "@bulkhead/api/support-archive";
import { deployFleetWide } from "@bulkhead/core/problems";
import { download } from "@bulkhead/ui/csv.ts";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { Section } from "@bulkhead/ui/page.tsx";
import { useMutation } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { ActionButton } from "../actions/action-button.tsx";
import { ErrorNotice } from "../api/error-notice.tsx";
import { useTRPCClient } from "../api/trpc.ts";

export function SupportBundle(): ReactNode {
  const client = useTRPCClient();
  const save = useMutation({
    async mutationFn() {
      const bundle = await client.support.bundle.mutate({});
      const name = archiveName(bundle.createdAt);
      download(`${name}.tar.gz`, await packBundle(name, bundle), "application/gzip");
      return bundle.omitted;
    },
  });
  return (
    <Section
      title="Support bundle"
      note="The fleet's state, history and logs, for a bug report. Secrets are masked, but names and addresses are not."
    >
      <div className="grid gap-3">
        <ActionButton
          needs={deployFleetWide}
          className="justify-self-start"
          disabled={save.isPending}
          onClick={() => save.mutate()}
        >
          {save.isPending ? "Collecting" : "Download support bundle"}
        </ActionButton>
        {save.data?.length ? (
          <Notice role="warn" title="The bundle is incomplete" live>
            {save.data.map(({ what, why }) => (
              <p key={what}>
                {what}: {why}
              </p>
            ))}
          </Notice>
        ) : null}
        <ErrorNotice error={save.error} />
      </div>
    </Section>
  );
}
