/** A website's URL and sessions, and what each host answered for the URL. */
import type { SiteTrial } from "@bulkhead/core/proposal";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { State } from "@bulkhead/ui/state.tsx";
import type { ReactNode } from "react";
import { FormCheckbox, FormText } from "../forms/fields.tsx";
import type { ServiceValues } from "./values.ts";

export function SiteFields({ trial }: { trial: SiteTrial | null }): ReactNode {
  return (
    <>
      <FormText<ServiceValues>
        name="url"
        label="Which URL?"
        placeholder="https://shop.example.org/"
        help="Each host checks this page every few seconds, so choose a cheap page that the application generates. Without a URL, Bulkhead may not notice when the application fails."
        mono
      />
      <div role="status" className="grid min-w-0 gap-2 text-dense wrap-anywhere empty:hidden">
        {trial?.results.map(({ node, works, text }) => (
          <State key={node} role={works ? "ok" : "bad"} word={text} className="whitespace-normal!" />
        ))}
        {trial?.warnings.map((warning) => (
          <Notice key={warning} role="warn">
            {warning}
          </Notice>
        ))}
      </div>
      <FormCheckbox<ServiceValues>
        name="sharesSessions"
        label="The hosts share sessions"
        help="For example in a database or Redis. Otherwise, each visitor stays on one host."
      />
    </>
  );
}
