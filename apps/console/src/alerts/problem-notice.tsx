/** One problem, with its fix, its age and its evidence. */

import { serviceWithLog } from "@bulkhead/api/conditions";
import { plural } from "@bulkhead/core/format";
import { type Problem, problemId } from "@bulkhead/core/problems";
import { Disclosure } from "@bulkhead/ui/disclosure.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { worstRole } from "@bulkhead/ui/state.tsx";
import { TimeAgo } from "@bulkhead/ui/time-ago.tsx";
import { HowToFix } from "../how-to-fix.tsx";
import { useFleet } from "../live/live-provider.tsx";
import { NodeLink } from "../node-link.tsx";
import { TextLink } from "../text-link.tsx";
import { problemLink, problemRole } from "./problem-display.ts";

interface Props {
  problem: Problem;
  /** The problems that it explains. Their fix is its own. */
  effects?: readonly Problem[];
  /** If true, the notice names the problem's place and links to it. Otherwise, it names the affected nodes. */
  showPlace?: boolean;
}

export function ProblemNotice({ problem, effects = [], showPlace = false }: Props) {
  const { code, message, evidence, nodes, since } = problem;
  const link = showPlace && problemLink(problem);
  const { log, logNode } = serviceWithLog(useFleet()?.services ?? [], problem) ?? {};
  return (
    <Notice
      role={worstRole([problem, ...effects].map(problemRole))}
      title={message}
      className="wrap-anywhere"
    >
      <HowToFix of={[problem, ...effects].find(({ fix }) => fix) ?? problem} />
      {log ? (
        <figure className="my-1.5 rounded-sm border bg-surface px-2 py-1 text-[12px] leading-4">
          <figcaption className="text-muted">Last log lines{logNode && ` on ${logNode}`}</figcaption>
          <pre className="line-clamp-6 font-mono whitespace-pre-wrap">{log.slice(-3).join("\n")}</pre>
        </figure>
      ) : null}
      <div className="mt-1 flex flex-wrap items-start gap-x-4 gap-y-1 text-dense text-muted">
        {link ? (
          <TextLink href={link.href}>{link.label}</TextLink>
        ) : (
          nodes.map((name) => <NodeLink key={name} name={name} />)
        )}
        <span>
          started <TimeAgo at={since} />
        </span>
        <Disclosure
          summary={effects.length > 0 ? `Details and ${plural(effects.length, "effect")}` : "Details"}
          className="open:basis-full"
        >
          <div className="border-l-2 border-line-strong pl-3 text-text">
            {effects.map((effect) => (
              <p key={problemId(effect)}>{effect.message}</p>
            ))}
            <p className="font-mono text-[12px] whitespace-pre-line">{[...evidence, code].join("\n")}</p>
          </div>
        </Disclosure>
      </div>
    </Notice>
  );
}
