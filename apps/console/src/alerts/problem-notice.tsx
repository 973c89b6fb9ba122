/** One problem, with its fix, its age and its evidence. */

import { placeText } from "@bulkhead/core/incidents";
import type { Problem } from "@bulkhead/core/problems";
import { buttonVariants } from "@bulkhead/ui/button-variants.ts";
import { Disclosure } from "@bulkhead/ui/disclosure.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { worstRole } from "@bulkhead/ui/state.tsx";
import { TimeAgo } from "@bulkhead/ui/time-ago.tsx";
import type { ReactNode } from "react";
import { HowToFix } from "../how-to-fix.tsx";
import { Link } from "../link.tsx";
import { NodeLink } from "../node-link.tsx";
import { problemLink, problemRole } from "./problem-display.ts";

interface Props {
  problem: Problem;
  /** The problems that it explains. Their fix is its own. */
  effects?: readonly Problem[];
  /** If true, the notice names the problem's place and links to it. Otherwise, it names the affected nodes. */
  showPlace?: boolean;
  /** Extra items for the line of details. */
  children?: ReactNode;
}

export function ProblemNotice({ problem, effects = [], showPlace = false, children }: Props) {
  const { code, message, evidence, nodes, since } = problem;
  const link = showPlace && problemLink(problem);
  const action = link && (
    <Link href={link.href} className={buttonVariants({ size: "sm" })}>
      {link.label}
    </Link>
  );
  return (
    <Notice role={worstRole([problem, ...effects].map(problemRole))} title={message} action={action}>
      {effects.length > 0 ? (
        <ul aria-label="Effects" className="mb-1 list-disc pl-4">
          {effects.map((effect) => (
            <li key={effect.key}>{effect.message}</li>
          ))}
        </ul>
      ) : null}
      <HowToFix of={problem} />
      <div className="mt-1 flex flex-wrap items-start gap-x-4 gap-y-1 text-dense text-muted">
        {showPlace ? (
          <span>{placeText(problem)}</span>
        ) : (
          nodes.map((name) => <NodeLink key={name} name={name} />)
        )}
        <span>
          started <TimeAgo at={since} />
        </span>
        <span className="font-mono text-[12px]">{code}</span>
        {children}
        {evidence.length > 0 ? (
          <Disclosure summary={`Evidence (${evidence.length})`} className="open:basis-full">
            <ul className="grid gap-1 border-l-2 border-line-strong pl-3 font-mono text-[12.5px] leading-5 break-words text-text">
              {evidence.map((line) => (
                <li key={line}>{line}</li>
              ))}
            </ul>
          </Disclosure>
        ) : null}
      </div>
    </Notice>
  );
}
