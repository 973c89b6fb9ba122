/** Converts keepalived's configuration in the browser, and adds the result to the draft. The files never reach the controller. */

import type { Machine } from "@bulkhead/core/draft/machines";
import { mapAt, type PlainMap } from "@bulkhead/core/draft/plain-data";
import { errorText, escapeControls, findName, formatList, nameProblem } from "@bulkhead/core/fleet";
import { importLimits } from "@bulkhead/core/keepalived";
import { addClusters, readFleetData } from "@bulkhead/spec/document";
import { importKeepalived, type KeepalivedImport } from "@bulkhead/spec/keepalived";
import { Button } from "@bulkhead/ui/button.tsx";
import { CopyBlock } from "@bulkhead/ui/copy.tsx";
import { TextField } from "@bulkhead/ui/field.tsx";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { Page, Section } from "@bulkhead/ui/page.tsx";
import { Plus } from "lucide-react";
import { useDeferredValue, useMemo, useState } from "react";
import { ActionButton } from "../../actions/action-button.tsx";
import { upToDate, withChange } from "../../fleet-file/draft-changes.ts";
import { useDraft } from "../../fleet-file/use-draft.ts";
import { FormPage, useOpenedDraft } from "../../forms/form-page.tsx";
import { machineOptions } from "../../forms/machine-pickers.tsx";
import { Link } from "../../link.tsx";
import { goTo } from "../../navigation.ts";
import { draftPath, newDeploymentPath } from "../../paths.ts";
import { HostCard } from "./host-card.tsx";
import { emptyHost, type HostInput, hasFile, toHostFiles } from "./host-files.ts";
import { ImportReport } from "./import-report.tsx";

export function ImportPage() {
  return (
    <FormPage>
      <ImportForm />
    </FormPage>
  );
}

const namesIn = (file: PlainMap): string[] => Object.keys({ ...mapAt(file, "wlbs"), ...mapAt(file, "mscs") });

function ImportForm() {
  const { file, machines } = useOpenedDraft();
  const [hosts, setHosts] = useState([emptyHost(1), emptyHost(2)]);
  const [name, setName] = useState("");
  const nameError =
    name === ""
      ? null
      : findName(namesIn(file), name)
        ? `The fleet file already has ${name}.`
        : (nameProblem("cluster", name)?.fix ?? null);
  // The live state changes every second, and the machines' addresses rarely do.
  const machinesJson = JSON.stringify(machines);
  const typed = useDeferredValue(hosts);
  const result = useMemo(
    () =>
      convert(typed, { machines: JSON.parse(machinesJson) as Machine[], file, name: nameError ? "" : name }),
    [typed, machinesJson, file, name, nameError],
  );
  const options = machineOptions(machines, { kind: "wlbs", cluster: "" });
  return (
    <Page
      title="Import from keepalived"
      breadcrumb={<Link href="/services">Services</Link>}
      lead="Add the configuration of each keepalived host. The files stay in your browser, and passwords are left out."
    >
      <div className="grid gap-4 lg:grid-cols-2">
        {hosts.map((host, at) => (
          <HostCard
            key={host.key}
            number={at + 1}
            host={host}
            machines={options}
            onChange={(change) =>
              setHosts((all) => all.map((each) => (each.key === host.key ? { ...each, ...change } : each)))
            }
            onRemove={hosts.length > 1 ? () => setHosts(hosts.toSpliced(at, 1)) : null}
          />
        ))}
      </div>
      <div className="grid justify-items-start gap-4">
        <Button
          size="sm"
          disabled={hosts.length >= importLimits.hosts}
          onClick={() => setHosts([...hosts, emptyHost((hosts.at(-1)?.key ?? 0) + 1)])}
        >
          <Plus aria-hidden /> Add host
        </Button>
        <TextField
          label="Cluster name"
          help="Optional. By default, it comes from the hosts' names."
          className="w-full max-w-sm"
          value={name}
          error={nameError}
          onChange={({ target }) => setName(target.value.trim())}
        />
      </div>
      {typeof result === "string" ? (
        <Notice role="bad" title="The files cannot be imported" className="wrap-anywhere" live>
          {escapeControls(result)}
        </Notice>
      ) : null}
      {result !== null && typeof result !== "string" ? (
        <Result result={result} blockedBy={nameError} />
      ) : null}
    </Page>
  );
}

/** Returns the reason if the files are refused, and null if there are none. */
function convert(
  hosts: readonly HostInput[],
  { machines, file, name }: { machines: Machine[]; file: PlainMap; name: string },
): KeepalivedImport | string | null {
  const { files, uploads } = toHostFiles(hosts);
  if (files.length === 0) return null;
  try {
    const result = importKeepalived({
      files,
      machines: machines
        .filter(({ state }) => state !== "not enrolled")
        .map((machine) => ({ ...machine, cluster: machine.roles[0]?.cluster ?? null })),
      hosts: hosts.flatMap((host) => (hasFile(host) || host.machine === "" ? [] : host.machine)),
      takenNames: namesIn(file),
      ...(name === "" ? {} : { name }),
    });
    const read = new Set(result.items.map((item) => item.file));
    const unread = uploads
      .filter((path) => !read.has(path))
      .map((path) => `${path}: No line includes this file, or it is empty.`);
    return { ...result, warnings: [...result.warnings, ...unread] };
  } catch (error) {
    return errorText(error);
  }
}

function Result({ result, blockedBy }: { result: KeepalivedImport; blockedBy: string | null }) {
  const { clusters, fleetFile, missing, warnings, items } = result;
  const { deployed } = useOpenedDraft();
  const { update } = useDraft();
  const [problem, setProblem] = useState<string | null>(null);
  const add = () => {
    try {
      update((latest) => {
        const draft = upToDate(latest, deployed);
        const taken = clusters.find((name) => findName(namesIn(readFleetData(draft.yaml)), name));
        if (taken) throw new Error(`The fleet file now has ${taken}. Enter another cluster name.`);
        const summary = `Import ${formatList(clusters)} from keepalived`;
        return withChange(
          draft,
          { before: draft.yaml, after: addClusters(draft.yaml, fleetFile), summary },
          Date.now(),
        ).draft;
      });
      // The editor marks what is missing.
      goTo(missing.length > 0 ? newDeploymentPath : draftPath);
    } catch (error) {
      setProblem(errorText(error));
    }
  };
  return (
    <>
      <Messages title="Check before you switch" lines={warnings} />
      <Messages title="Missing" lines={missing} />
      {clusters.length === 0 ? (
        <Notice role="bad" title="Nothing to import" live>
          The files have no virtual IP that a cluster could serve.
        </Notice>
      ) : (
        <Section title="Fleet file">
          <div className="grid grid-cols-[minmax(0,1fr)] gap-3">
            <CopyBlock
              label="Imported fleet file"
              className="[&_pre]:whitespace-pre"
              text={fleetFile.slice(fleetFile.search(/^wlbs:/m)).trimEnd()}
            />
            {problem ? <Notice role="bad" title={problem} live /> : null}
            <div className="flex flex-wrap items-center gap-x-3 gap-y-2">
              <ActionButton needs="deploy" variant="primary" blockedBy={blockedBy} onClick={add}>
                Add to draft
              </ActionButton>
              <p className="text-dense text-muted">
                Your other clusters and pairs stay as they are. After you apply the draft, keepalived keeps
                serving until you switch.
              </p>
            </div>
          </div>
        </Section>
      )}
      <ImportReport items={items} />
    </>
  );
}

function Messages({ title, lines }: { title: string; lines: readonly string[] }) {
  if (lines.length === 0) return null;
  return (
    <Notice role="warn" title={title}>
      <ul aria-label={title} className="grid list-disc gap-1 pl-5 wrap-anywhere">
        {lines.map((line) => (
          <li key={line}>{escapeControls(line)}</li>
        ))}
      </ul>
    </Notice>
  );
}
