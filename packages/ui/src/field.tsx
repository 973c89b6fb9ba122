/** Form fields with a label above and help text or an error below. */
import { type ComponentProps, type ReactNode, useId } from "react";
import { cn } from "./cn.ts";

/** Styles shared by all text inputs. */
export const inputStyles =
  "h-9 w-full rounded-md border border-line-strong/80 bg-surface px-3 text-text placeholder:text-muted/75 focus-visible:outline-offset-0 aria-invalid:border-bad disabled:opacity-60";

interface FieldNoteProps {
  id: string;
  help?: ReactNode;
  error?: string | null | undefined;
}

/** The text below a field: its error if there is one, otherwise its help. */
export function FieldNote({ id, help, error }: FieldNoteProps) {
  if (!error && !help) return null;
  return (
    <p
      id={id}
      className={cn("text-dense", error ? "text-bad" : "text-muted")}
      role={error ? "alert" : undefined}
    >
      {error || help}
    </p>
  );
}

/** The attributes that associate an input with its label and note. */
interface FieldInputProps {
  id: string;
  "aria-invalid": true | undefined;
  "aria-describedby": string | undefined;
}

interface FieldProps extends Omit<FieldNoteProps, "id"> {
  label: ReactNode;
  className?: string | undefined;
  children: (inputProps: FieldInputProps) => ReactNode;
}

/** Wraps an input with a label above and a note below. */
export function Field({ label, help, error, className, children }: FieldProps) {
  const id = useId();
  const noteId = `${id}-note`;
  return (
    <div className={cn("grid gap-1", className)}>
      <label htmlFor={id} className="text-dense font-medium">
        {label}
      </label>
      {children({
        id,
        "aria-invalid": error ? true : undefined,
        "aria-describedby": help || error ? noteId : undefined,
      })}
      <FieldNote id={noteId} help={help} error={error} />
    </div>
  );
}

export interface TextFieldProps extends Omit<ComponentProps<"input">, "id"> {
  label: ReactNode;
  help?: ReactNode;
  error?: string | null | undefined;
  mono?: boolean;
}

/** A labeled single-line text input. */
export function TextField({ label, help, error, mono, className, ...input }: TextFieldProps) {
  return (
    <Field label={label} help={help} error={error} className={className}>
      {(inputProps) => (
        <input {...input} {...inputProps} className={cn(inputStyles, mono && "font-mono text-dense")} />
      )}
    </Field>
  );
}

/** A native select, which is more accessible than a custom list. */
export function SelectField({
  label,
  className,
  children,
  ...rest
}: Omit<ComponentProps<"select">, "id"> & { label: string }) {
  const id = useId();
  return (
    <div className={cn("inline-flex items-center gap-2", className)}>
      <label htmlFor={id} className="text-dense text-muted">
        {label}
      </label>
      <select
        {...rest}
        id={id}
        className="h-8 rounded-md border border-line-strong/80 bg-surface px-2 text-dense"
      >
        {children}
      </select>
    </div>
  );
}

/** A full-width select below its label, as in a form. `SelectField` is the inline one. */
export function ChoiceField({
  label,
  help,
  ...select
}: Omit<ComponentProps<"select">, "id" | "className"> & Pick<FieldProps, "label" | "help">) {
  return (
    <Field label={label} help={help}>
      {(inputProps) => <select {...inputProps} className={inputStyles} {...select} />}
    </Field>
  );
}
