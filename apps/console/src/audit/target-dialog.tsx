/** The dialog for adding or editing an audit log target. */

import {
  readTargetAddress,
  syslogSizeNote,
  type TargetType,
  targetFormats,
  targetTypeOf,
  targetTypes,
  targetTypeTitles,
} from "@bulkhead/core/audit";
import { Dialog } from "@bulkhead/ui/dialog.tsx";
import { Field, inputStyles, SelectField, TextField } from "@bulkhead/ui/field.tsx";
import { useMutation } from "@tanstack/react-query";
import { type FormEvent, useState } from "react";
import { FormFooter } from "../actions/form-footer.tsx";
import { type Outputs, useTRPC } from "../api/trpc.ts";

type Target = Outputs["audit"]["targets"][number];

interface SharedProps {
  headSeq: number;
  /** The addresses of the existing targets. Undefined until they have loaded. */
  taken: readonly string[] | undefined;
  onClose: () => void;
}

/** The dialog is closed while `target` is null. */
export function TargetDialog({ target, ...common }: SharedProps & { target: Target | "new" | null }) {
  const before = target === "new" ? null : target;
  return (
    <Dialog
      open={target !== null}
      onClose={common.onClose}
      title={before ? "Edit target" : "Add target"}
      lead="Events are delivered in order, at least once. If the target goes offline, it catches up when it returns."
    >
      {target === null ? null : <TargetForm before={before} {...common} />}
    </Dialog>
  );
}

const tokenFields: Record<TargetType, { label: string; help: string }> = {
  generic: { label: "Bearer token", help: "Only needed if the collector requires one." },
  splunk: { label: "HEC token", help: "The token's settings in Splunk determine the index and source type." },
  elasticsearch: { label: "API key", help: "The encoded API key, or USER:PASSWORD." },
};

function TargetForm({ before, headSeq, taken, onClose }: SharedProps & { before: Target | null }) {
  const trpc = useTRPC();
  const save = useMutation(trpc.audit.sendTo.mutationOptions({ onSuccess: onClose }));
  const [url, setUrl] = useState(before?.url ?? "");
  const [problem, setProblem] = useState<string>();
  const [chosenType, setType] = useState(before?.type);
  const isSyslog = url.trim().startsWith("syslog");
  const type = isSyslog ? "generic" : (chosenType ?? targetTypeOf(url.trim()));
  const [tlsClient, setTlsClient] = useState(before?.clientCertificate ? "keep" : "none");
  const placeholder = before ? "unchanged" : "";
  const submit = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    const form = new FormData(event.currentTarget);
    const fieldValue = (name: string) => (form.get(name) as string | null)?.trim() || undefined;
    const address = readTargetAddress(url.trim());
    if (typeof address === "string") return setProblem(`${address}.`);
    if (!before && taken?.includes(url.trim()))
      return setProblem("This target already exists. Edit it instead.");
    setProblem(undefined);
    const entered = { certificate: fieldValue("certificate") ?? "", key: fieldValue("key") ?? "" };
    save.mutate({
      url,
      type,
      clientCertificate: tlsClient === "new" ? entered : tlsClient === "none" ? null : undefined,
      format: targetFormats.find((format) => format === fieldValue("format")),
      token: fieldValue("token"),
      authority: fieldValue("authority"),
      after: fieldValue("begin") === "now" ? headSeq : undefined,
    });
  };
  return (
    <form onSubmit={submit} className="grid gap-4">
      <TextField
        label="Address"
        help={
          isSyslog
            ? `syslog+tls://HOST:6514. ${syslogSizeNote}`
            : "syslog+tls://HOST:6514 or https://HOST/PATH. The path is /services/collector/event for Splunk, and /INDEX/_bulk for Elasticsearch."
        }
        error={problem}
        value={url}
        disabled={before !== null}
        onChange={(event) => setUrl(event.target.value)}
        autoComplete="off"
        spellCheck={false}
      />
      <div className="flex flex-wrap gap-x-6 gap-y-2">
        {isSyslog ? null : (
          <SelectField
            label="Type"
            value={type}
            onChange={(event) => setType(targetTypes.find((id) => id === event.target.value))}
          >
            {targetTypes.map((id) => (
              <option key={id} value={id}>
                {targetTypeTitles[id]}
              </option>
            ))}
          </SelectField>
        )}
        <SelectField label="Format" name="format" defaultValue={before?.format}>
          {targetFormats.map((format) => (
            <option key={format} value={format}>
              {format.toUpperCase()}
            </option>
          ))}
        </SelectField>
        {before ? null : (
          <SelectField label="Send" name="begin">
            <option value="first">the entire log</option>
            <option value="now">new events only</option>
          </SelectField>
        )}
      </div>
      {isSyslog ? null : (
        <TextField
          label={tokenFields[type].label}
          help={`${tokenFields[type].help} It won't be shown again.`}
          name="token"
          type="password"
          placeholder={placeholder}
          autoComplete="new-password"
        />
      )}
      <PemField
        label="Certificate authority"
        help="The CA certificate (PEM), if the controller's machine does not already trust it."
        name="authority"
        placeholder={placeholder}
      />
      <SelectField
        label="Client certificate"
        value={tlsClient}
        onChange={(event) => setTlsClient(event.target.value)}
      >
        {before?.clientCertificate ? <option value="keep">unchanged</option> : null}
        <option value="none">none</option>
        <option value="new">add a new one</option>
      </SelectField>
      {tlsClient === "keep" && before?.clientCertificate ? (
        <CertificateDetails {...before.clientCertificate} />
      ) : null}
      {tlsClient === "new" ? (
        <>
          <PemField
            label="Certificate"
            help="PEM. rsyslog requires one by default."
            name="certificate"
            required
          />
          <PemField
            label="Private key"
            help="PEM, without a passphrase. It won't be shown again."
            name="key"
            required
          />
        </>
      ) : null}
      <FormFooter
        command={save}
        label="Save"
        blockedBy={taken ? null : "The list of targets has not loaded."}
        onClose={onClose}
      />
    </form>
  );
}

function CertificateDetails({ subject, fingerprint, expiresAt }: NonNullable<Target["clientCertificate"]>) {
  return (
    <p className="break-words text-muted">
      {subject}, valid until {new Date(expiresAt).toLocaleDateString()}
      <span className="block font-mono text-dense break-all">{fingerprint}</span>
    </p>
  );
}

interface PemFieldProps {
  label: string;
  help: string;
  name: string;
  placeholder?: string;
  required?: boolean;
}

function PemField({ label, help, ...input }: PemFieldProps) {
  return (
    <Field label={label} help={help}>
      {(inputProps) => (
        <textarea
          {...inputProps}
          {...input}
          className={`${inputStyles} h-16 py-1.5 font-mono text-dense`}
          autoComplete="off"
          spellCheck={false}
        />
      )}
    </Field>
  );
}
