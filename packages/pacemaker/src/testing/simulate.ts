/**
 * Runs Pacemaker's scheduler on a compiled CIB, without a cluster, to show what runs where after each event.
 */

import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { CibModel } from "@bulkhead/core/mscs";
import { execute } from "@bulkhead/runtime/machine";
import { withNodeAttribute } from "../cib/edit.ts";
import { newCib } from "../cib/write.ts";
import { parseXml, renderXml, type XmlElement } from "../xml.ts";

export interface Simulation {
  /**
   * Runs crm_simulate with these arguments, for example `-d db-1`, and returns its output. Rejects on a
   * scheduler error.
   */
  step(...events: string[]): Promise<string>;
  cib(): Promise<XmlElement>;
  /** Changes the CIB for the next step. */
  edit(change: (cib: XmlElement) => XmlElement): Promise<void>;
  /** Sets an attribute on db-1 and db-2, as a resource agent would. Null removes it. */
  setAttribute(name: string, values: [number | null, number | null]): Promise<void>;
  /** The node of a clone's primary after the last step, or null if it has none. */
  primaryOf(id: string): string | null;
  /** The node that runs a resource after the last step, or null if it is stopped. */
  ownerOf(id: string): string | null;
  /** The actions of the last step, excluding monitors, for example `sql.db stop on db-1`. */
  actions(): string[];
}

/**
 * Marks both nodes as up and clean, so that the scheduler places the groups. Without a feature set, it treats
 * the CIB as very old and does not count failures.
 */
export function withNodesUp(cib: string, names: readonly string[]): string {
  const nodes = names.map((name, index) => `<node id="${index + 1}" uname="${name}"/>`).join("");
  const states = names
    .map(
      (name, index) =>
        `<node_state id="${index + 1}" uname="${name}" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="${index + 1}"><lrm_resources/></lrm></node_state>`,
    )
    .join("");
  return cib
    .replace("<cib ", `<cib crm_feature_set="3.1.0" have-quorum="1" dc-uuid="1" `)
    .replace("<nodes/>", `<nodes>${nodes}</nodes>`)
    .replace("<status/>", `<status>${states}</status>`);
}

/** Begins with both nodes up and all resources stopped. The first step starts them. A string is a stored CIB. */
export async function simulate(
  model: CibModel | string,
  use: (simulation: Simulation) => Promise<void>,
): Promise<void> {
  const directory = await mkdtemp(join(tmpdir(), "bulkhead-simulate-"));
  const file = join(directory, "cib.xml");
  let last = "";
  try {
    await writeFile(file, withNodesUp(typeof model === "string" ? model : newCib(model), ["db-1", "db-2"]));
    const read = async () => parseXml(await readFile(file, "utf8"), "cib");
    const edit: Simulation["edit"] = async (change) => writeFile(file, renderXml(change(await read())));
    const inResult = (pattern: string) =>
      last.split("Revised Cluster Status:")[1]?.match(pattern)?.[1] ?? null;
    await use({
      cib: read,
      edit,
      setAttribute: (name, values) =>
        edit((cib) =>
          values.reduce(
            (next, value, index) =>
              withNodeAttribute(next, `db-${index + 1}`, { name, value: value?.toString() ?? null }),
            cib,
          ),
        ),
      primaryOf: (id) => inResult(`\\[${id}\\].*\\n.*Promoted: \\[ (\\S+)`),
      async step(...events) {
        const done = await execute("crm_simulate", ["-x", file, "-S", "-O", file, ...events]);
        if (done.code !== 0) throw new Error(done.stderr || done.stdout);
        last = done.stdout;
        return last;
      },
      ownerOf: (id) => inResult(`\\* ${id}\\s.*Started (\\S+)`),
      actions: () =>
        [...last.matchAll(/Resource action: ([^\s:]+)\S*\s+(start|stop|promote|demote) on (\S+)/g)].map(
          ([, id, action, node]) => `${id} ${action} on ${node}`,
        ),
    });
  } finally {
    await rm(directory, { recursive: true });
  }
}
