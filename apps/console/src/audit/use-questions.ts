/** The questions to the audit log, as they stand in the page's address: a link asks the same again. */
import { type AuditFilter, auditQuestions, readAuditFilter } from "@bulkhead/core/audit";
import { useNow } from "@bulkhead/ui/time-ago.tsx";
import { useMemo } from "react";
import { replaceAddress, useSearchParams } from "../navigation.ts";
import { auditPath } from "../places.ts";

export type Question = keyof typeof auditQuestions;
type Answers = Partial<Record<Question, string>>;

export interface Questions {
  answers: Answers;
  filter: AuditFilter;
  /** What is wrong with an answer that came with the address. */
  problem: string | null;
  /** An empty answer takes the question back. */
  ask: (answers: Answers) => void;
}

export function useQuestions(): Questions {
  const params = useSearchParams();
  // "Yesterday" moves on with the day, not with each second.
  const day = new Date(useNow()).setHours(0, 0, 0, 0);
  return useMemo(() => {
    const names = Object.keys(auditQuestions) as Question[];
    const answers: Answers = Object.fromEntries(
      names.flatMap((name) => (params.get(name) ? [[name, params.get(name)]] : [])),
    );
    const read = readAuditFilter(answers, day);
    // The address itself, because somebody may press twice before the page is drawn again.
    const ask = (more: Answers) => {
      const before = Object.fromEntries(new URLSearchParams(window.location.search));
      replaceAddress(auditPath({ ...before, ...more }));
    };
    return "problem" in read
      ? { answers, filter: {}, problem: read.problem, ask }
      : { answers, filter: read.filter, problem: null, ask };
  }, [params, day]);
}
