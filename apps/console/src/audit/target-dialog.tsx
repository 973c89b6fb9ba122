/** Adds a target of the audit log, or gives one new settings. */
import { readTargetAddress, targetFormats } from "@bulkhead/core/audit";
import { Button } from "@bulkhead/ui/button.tsx";
import { Dialog } from "@bulkhead/ui/dialog.tsx";
import { Field, inputLook, SelectField, TextField } from "@bulkhead/ui/field.tsx";
import { useMutation } from "@tanstack/react-query";
import { type FormEvent, useState } from "react";
import { TroubleNotice } from "../api/trouble-notice.tsx";
import { type Outputs, useTRPC } from "../api/trpc.ts";

type Target = Outputs["audit"]["targets"][number];

interface Common {
  headSeq: number;
  onClose: () => void;
}

/** `target`: null = closed. */
export function TargetDialog({ target, ...common }: Common & { target: Target | "new" | null }) {
  const before = target === "new" ? null : target;
  return (
    <Dialog
      open={target !== null}
      onOpenChange={(open) => !open && common.onClose()}
      title={before ? "Edit target" : "Add target"}
      lead="Each event arrives at least once and in order. What the target misses while it is away comes later."
    >
      {target === null ? null : <TargetForm before={before} {...common} />}
    </Dialog>
  );
}

function TargetForm({ before, headSeq, onClose }: Common & { before: Target | null }) {
  const trpc = useTRPC();
  const save = useMutation(trpc.audit.sendTo.mutationOptions({ onSuccess: onClose }));
  const [url, setUrl] = useState(before?.url ?? "");
  const [problem, setProblem] = useState<string>();
  const placeholder = before ? "unchanged" : "";
  const submit = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    const form = new FormData(event.currentTarget);
    const given = (name: string) => (form.get(name) as string | null)?.trim() || undefined;
    const address = readTargetAddress(url.trim());
    setProblem(typeof address === "string" ? `${address}.` : undefined);
    if (typeof address === "string") return;
    save.mutate({
      url,
      format: targetFormats.find((format) => format === given("format")),
      token: given("token"),
      authority: given("authority"),
      after: given("begin") === "now" ? headSeq : undefined,
    });
  };
  return (
    <form onSubmit={submit} className="grid gap-4">
      <TextField
        label="Address"
        help="syslog+tls://HOST:6514 or https://HOST/PATH"
        error={problem}
        value={url}
        disabled={before !== null}
        onChange={(event) => setUrl(event.target.value)}
        autoComplete="off"
        spellCheck={false}
      />
      <div className="flex flex-wrap gap-x-6 gap-y-2">
        <SelectField label="Format" name="format" defaultValue={before?.format}>
          {targetFormats.map((format) => (
            <option key={format} value={format}>
              {format.toUpperCase()}
            </option>
          ))}
        </SelectField>
        {before ? null : (
          <SelectField label="Send" name="begin">
            <option value="first">the whole log</option>
            <option value="now">new events only</option>
          </SelectField>
        )}
      </div>
      {url.startsWith("syslog") ? null : (
        <TextField
          label="Bearer token"
          help="If the collector wants one. It is never shown again."
          name="token"
          type="password"
          placeholder={placeholder}
          autoComplete="new-password"
        />
      )}
      <Field
        label="Certificate authority"
        help="Its certificate (PEM), if the controller's machine does not know it."
      >
        {(ties) => (
          <textarea
            {...ties}
            name="authority"
            placeholder={placeholder}
            className={`${inputLook} h-16 py-1.5 font-mono text-dense`}
            spellCheck={false}
          />
        )}
      </Field>
      <TroubleNotice error={save.error} />
      <div className="flex justify-end gap-2">
        <Button onClick={onClose}>Cancel</Button>
        <Button type="submit" look="primary" disabled={save.isPending}>
          Save
        </Button>
      </div>
    </form>
  );
}
