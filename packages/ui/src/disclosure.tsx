/** A collapsible section. The native `details` element supports keyboards, find-in-page and screen readers. */

import { clsx } from "clsx";
import { ChevronRight } from "lucide-react";
import type { ReactNode } from "react";

/** @param summary Describes the content, so users can tell what it is without expanding it. */
export function Disclosure({
  summary,
  children,
  className,
}: {
  summary: ReactNode;
  children: ReactNode;
  className?: string;
}) {
  return (
    <details className={clsx("group/disclosure min-w-0", className)}>
      <summary className="inline-flex list-none items-center gap-1.5 rounded-sm text-dense font-medium hover:text-active [&::-webkit-details-marker]:hidden">
        <ChevronRight
          aria-hidden
          className="size-3.5 shrink-0 text-muted transition-transform duration-150 group-open/disclosure:rotate-90"
        />
        {summary}
      </summary>
      <div className="pt-2">{children}</div>
    </details>
  );
}
