/** Form fields for react-hook-form, each with a label, help text and an inline error. */
import { cn } from "@bulkhead/ui/cn.ts";
import { Field, FieldNote, inputStyles, TextField, type TextFieldProps } from "@bulkhead/ui/field.tsx";
import { type ReactNode, useId } from "react";
import { type FieldPath, type FieldValues, get, useController, useFormContext } from "react-hook-form";

/** Returns an error message, or true if the value is valid. */
type Validator = (value: string) => true | string;

interface FormTextProps<V extends FieldValues>
  extends Omit<TextFieldProps, "name" | "value" | "onChange" | "error" | "ref"> {
  name: FieldPath<V>;
  validate?: Validator;
}

/** Returns a field's current error message. */
function useFieldError(name: string): string | undefined {
  const { formState } = useFormContext();
  const problem: unknown = get(formState.errors, name);
  return (problem as { message?: string } | undefined)?.message;
}

export function FormText<V extends FieldValues>({ name, validate, ...rest }: FormTextProps<V>) {
  const { register } = useFormContext<V>();
  const error = useFieldError(name);
  return (
    <TextField
      autoComplete="off"
      spellCheck={false}
      {...rest}
      {...register(name, validate ? { validate } : {})}
      error={error}
    />
  );
}

export interface SelectOption {
  value: string;
  text: string;
  isDisabled?: boolean;
}

interface FormSelectProps<V extends FieldValues> {
  name: FieldPath<V>;
  label: string;
  help?: ReactNode;
  options: readonly SelectOption[];
  validate?: Validator;
  /** Called after the user has chosen a value. */
  onChoose?: (value: string) => void;
}

/** A value from the fleet file that is not among the options is offered too, so that the form does not change it. */
export function FormSelect<V extends FieldValues>(props: FormSelectProps<V>) {
  const { name, label, help, options, validate, onChoose } = props;
  const { field, fieldState } = useController<V>({ name, rules: validate ? { validate } : {} });
  const value = String(field.value ?? "");
  const isListed = options.some((option) => option.value === value);
  return (
    <Field label={label} help={help} error={fieldState.error?.message}>
      {(inputProps) => (
        <select
          {...field}
          {...inputProps}
          value={value}
          onChange={({ target }) => {
            field.onChange(target.value);
            onChoose?.(target.value);
          }}
          className={cn(inputStyles, "min-w-0")}
        >
          {isListed ? null : <option value={value}>{value || "choose"}</option>}
          {options.map((option) => (
            <option key={option.value} value={option.value} disabled={option.isDisabled}>
              {option.text}
            </option>
          ))}
        </select>
      )}
    </Field>
  );
}

interface FormCheckboxProps<V extends FieldValues> {
  name: FieldPath<V>;
  label: string;
  help?: ReactNode;
}

export function FormCheckbox<V extends FieldValues>({ name, label, help }: FormCheckboxProps<V>) {
  const { register } = useFormContext<V>();
  const error = useFieldError(name);
  const id = useId();
  return (
    <div className="grid gap-1">
      <label className="flex items-center gap-2 text-dense font-medium">
        <input
          type="checkbox"
          {...register(name)}
          aria-describedby={`${id}-note`}
          className="size-4 accent-ink"
        />
        {label}
      </label>
      <FieldNote id={`${id}-note`} help={help} error={error} />
    </div>
  );
}

interface FormCheckboxGroupProps<V extends FieldValues> {
  name: FieldPath<V>;
  label: string;
  help?: ReactNode;
  options: readonly { value: string; text: string }[];
  empty: string;
}

/** A checkbox group. Its value lists the checked options in their original order. */
export function FormCheckboxGroup<V extends FieldValues>({
  name,
  label,
  help,
  options,
  empty,
}: FormCheckboxGroupProps<V>) {
  const { field } = useController<V>({ name });
  const id = useId();
  const checked = field.value as readonly string[];
  const toggled = (value: string) =>
    options
      .map((option) => option.value)
      .filter((each) => (each === value ? !checked.includes(each) : checked.includes(each)));
  return (
    <fieldset className="grid gap-1" aria-describedby={`${id}-note`}>
      <legend className="mb-1 text-dense font-medium">{label}</legend>
      {options.length === 0 ? <p className="text-dense text-muted">{empty}</p> : null}
      <div className="flex flex-wrap gap-x-5 gap-y-1">
        {options.map(({ value, text }) => (
          <label key={value} className="flex items-center gap-2 text-dense">
            <input
              type="checkbox"
              checked={checked.includes(value)}
              onChange={() => field.onChange(toggled(value))}
              className="size-4 accent-ink"
            />
            {text}
          </label>
        ))}
      </div>
      <FieldNote id={`${id}-note`} help={help} />
    </fieldset>
  );
}

interface FormTextareaProps<V extends FieldValues> {
  name: FieldPath<V>;
  label: string;
  help?: ReactNode;
  validate?: Validator;
  rows?: number;
}

/** A multi-line text field. */
export function FormTextarea<V extends FieldValues>(props: FormTextareaProps<V>) {
  const { name, label, help, validate, rows = 3 } = props;
  const { register } = useFormContext<V>();
  return (
    <Field label={label} help={help} error={useFieldError(name)}>
      {(inputProps) => (
        <textarea
          {...register(name, validate ? { validate } : {})}
          {...inputProps}
          rows={rows}
          spellCheck={false}
          className={cn(inputStyles, "h-auto py-2 font-mono text-dense")}
        />
      )}
    </Field>
  );
}

/** Lays out fields side by side when there is room. */
export function FieldRow({ children }: { children: ReactNode }) {
  return <div className="grid items-start gap-x-4 gap-y-4 sm:grid-cols-2">{children}</div>;
}

/** A titled section of a form. */
export function FormSection({
  title,
  note,
  children,
}: {
  title: string;
  note?: string;
  children: ReactNode;
}) {
  return (
    <section className="grid gap-4 border-t pt-4">
      <header>
        <h2 className="text-[15px] leading-6 font-semibold">{title}</h2>
        {note ? <p className="text-dense text-muted">{note}</p> : null}
      </header>
      {children}
    </section>
  );
}
