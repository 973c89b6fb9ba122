/** The output of an update or a release script in one step of a job. */
import { Button } from "@bulkhead/ui/button.tsx";
import { type ReactNode, useLayoutEffect, useRef, useState } from "react";
import { ErrorNotice } from "../api/error-notice.tsx";
import type { Job } from "./use-job.ts";

/** A button that shows the output. It opens automatically when the step fails. */
export function StepOutput({
  step,
  children,
}: {
  step: Job["steps"][number];
  children: ReactNode;
}): ReactNode {
  const [choice, setChoice] = useState<boolean | null>(null);
  const isOpen = choice ?? step.state === "failed";
  return (
    <>
      <Button
        size="sm"
        aria-expanded={isOpen}
        aria-label={`Output of ${step.name}`}
        onClick={() => setChoice(!isOpen)}
      >
        Output
      </Button>
      {isOpen ? children : null}
    </>
  );
}

interface OutputFrameProps {
  label: string;
  /** Undefined while it is loading. */
  output: string | undefined;
  error: unknown;
}

/** Stays scrolled to the end, unless the user has scrolled up. */
export function OutputFrame({ label, output, error }: OutputFrameProps): ReactNode {
  const frame = useRef<HTMLPreElement>(null);
  const isAtEnd = useRef(true);
  useLayoutEffect(() => {
    if (isAtEnd.current) frame.current?.scrollTo({ top: frame.current.scrollHeight });
  });
  return (
    <div className="mt-2 w-full min-w-0">
      <ErrorNotice error={error} />
      <pre
        ref={frame}
        role="log"
        aria-label={label}
        aria-live="off"
        tabIndex={0}
        onScroll={({ currentTarget: { scrollHeight, scrollTop, clientHeight } }) => {
          isAtEnd.current = scrollHeight - scrollTop - clientHeight < 24;
        }}
        className="max-h-80 overflow-y-auto rounded-md border bg-sunken px-3 py-2 font-mono text-[12px] leading-5 whitespace-pre-wrap wrap-anywhere"
      >
        {output === undefined ? "Loading" : output || "No output."}
      </pre>
    </div>
  );
}
