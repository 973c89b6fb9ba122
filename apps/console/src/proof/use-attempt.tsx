/** One step of a sign-in form: whether it is under way, and why it failed. */
import { Notice } from "@bulkhead/ui/notice.tsx";
import { type FormEvent, type ReactNode, useState } from "react";

export interface Attempt {
  busy: boolean;
  notice: ReactNode;
  run(work: () => Promise<unknown>): void;
  /** For `onSubmit`; `field` reads a field of the form by its name. */
  submit(
    work: (field: (name: string) => string) => Promise<unknown>,
  ): (event: FormEvent<HTMLFormElement>) => void;
}

export function useAttempt(): Attempt {
  const [busy, setBusy] = useState(false);
  const [problem, setProblem] = useState<string | null>(null);
  const run: Attempt["run"] = (work) => {
    setBusy(true);
    setProblem(null);
    void work()
      .catch((error: Error) => setProblem(error.message))
      .finally(() => setBusy(false));
  };
  return {
    busy,
    notice: problem && <Notice role="bad" title={problem} live />,
    run,
    submit: (work) => (event) => {
      event.preventDefault();
      const form = new FormData(event.currentTarget);
      run(() => work((name) => textOf(form.get(name))));
    },
  };
}

/** A text field of a form; a file or a missing field is no text. */
export const textOf = (value: FormDataEntryValue | null): string => (typeof value === "string" ? value : "");
