/** Adds a host to a fleet file's text. It is loaded on demand, because the YAML parser would slow every command's start. */
import { machinesOf } from "@bulkhead/core/draft/machines";
import { type HostRequest, machinesToCompare, proposeHost } from "@bulkhead/core/proposal";
import { readFleetData, withFleetData } from "@bulkhead/spec/document";
import type { Api } from "../connect.ts";
import { Failure } from "../failure.ts";

export async function withHost(api: Api, yaml: string, request: HostRequest): Promise<string> {
  const file = readFleetData(yaml);
  const machines = machinesOf(await api.nodes.list.query(), { draft: file, deployed: file });
  const surveys = await api.nodes.survey.query({ names: machinesToCompare({ file, machines }, request) });
  const result = proposeHost({ file, machines, surveys }, request);
  if ("answer" in result) throw new Failure(result.message);
  return withFleetData(yaml, result.file);
}
