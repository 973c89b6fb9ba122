/** The input for one keepalived host: its machine, its configuration and the files that it includes. */
import { errorText } from "@bulkhead/core/fleet";
import type { ConfigFile } from "@bulkhead/core/keepalived";
import { Button } from "@bulkhead/ui/button.tsx";
import { cn } from "@bulkhead/ui/cn.ts";
import { ChoiceField, Field, inputStyles } from "@bulkhead/ui/field.tsx";
import { useRef, useState } from "react";
import type { SelectOption } from "../../forms/fields.tsx";
import { type HostInput, readUploads } from "./host-files.ts";

interface HostCardProps {
  number: number;
  host: HostInput;
  machines: readonly SelectOption[];
  onChange: (change: Partial<HostInput>) => void;
  onRemove: (() => void) | null;
}

export function HostCard({ number, host, machines, onChange, onRemove }: HostCardProps) {
  const [fault, setFault] = useState<string | null>(null);
  const upload = (use: (files: ConfigFile[]) => void) => (files: File[]) => {
    setFault(null);
    readUploads(files).then(use, (error: unknown) => setFault(errorText(error)));
  };
  const { included } = host;
  const addIncluded = (files: ConfigFile[]) =>
    onChange({
      included: [...included.filter(({ path }) => !files.some((file) => file.path === path)), ...files],
    });
  return (
    <fieldset className="grid min-w-0 content-start gap-3 rounded-md border bg-surface p-3">
      <legend className="px-1 font-medium">Host #{number}</legend>
      <ChoiceField
        label="Machine"
        value={host.machine}
        onChange={({ target }) => onChange({ machine: target.value })}
      >
        <option value="">Find it automatically</option>
        {machines.map(({ value, text, isDisabled }) => (
          <option key={value} value={value} disabled={isDisabled}>
            {text}
          </option>
        ))}
      </ChoiceField>
      <Field
        label="Configuration"
        help="Paste /etc/keepalived/keepalived.conf, or open it. Without the file, just choose the machine."
        error={fault}
      >
        {(inputProps) => (
          <textarea
            {...inputProps}
            className={cn(inputStyles, "h-48 py-2 font-mono text-dense")}
            value={host.text}
            onChange={({ target }) => onChange({ text: target.value })}
            wrap="off"
            autoComplete="off"
            spellCheck={false}
          />
        )}
      </Field>
      {included.length > 0 ? (
        <div className="grid gap-1">
          <p className="text-dense font-medium">Included files</p>
          {included.map((file, at) => (
            // biome-ignore lint/suspicious/noArrayIndexKey: the path is being edited.
            <div key={at} className="flex items-center gap-2">
              <input
                aria-label={`Path of included file ${at + 1}`}
                className={cn(inputStyles, "h-8 min-w-0 font-mono text-dense")}
                value={file.path}
                onChange={({ target }) =>
                  onChange({ included: included.with(at, { ...file, path: target.value }) })
                }
              />
              <Button
                size="sm"
                variant="quiet"
                aria-label={`Remove ${file.path}`}
                onClick={() => onChange({ included: included.toSpliced(at, 1) })}
              >
                Remove
              </Button>
            </div>
          ))}
          <p className="text-dense text-muted">
            If files in different folders have the same name, add the folder.
          </p>
        </div>
      ) : null}
      <div className="flex flex-wrap gap-2">
        <UploadButton label="Open file" onFiles={upload(([file]) => onChange(file ?? {}))} />
        <UploadButton label="Add included files" multiple onFiles={upload(addIncluded)} />
        {onRemove ? (
          <Button size="sm" variant="quiet" onClick={onRemove}>
            Remove host
          </Button>
        ) : null}
      </div>
    </fieldset>
  );
}

function UploadButton({
  label,
  multiple,
  onFiles,
}: {
  label: string;
  multiple?: boolean;
  onFiles: (files: File[]) => void;
}) {
  const input = useRef<HTMLInputElement>(null);
  return (
    <>
      <input
        ref={input}
        type="file"
        multiple={multiple}
        aria-label={label}
        className="hidden"
        onChange={({ target }) => {
          onFiles([...(target.files ?? [])]);
          target.value = "";
        }}
      />
      <Button size="sm" onClick={() => input.current?.click()}>
        {label}
      </Button>
    </>
  );
}
