/** The input and the result of a conversion. */
import type { ConfigFile, IncludeFiles, Position } from "../parser/source.ts";

export interface HostFile extends ConfigFile {
  /** The machine that the user named for this file. */
  host: string | null;
  /** A likely name, such as that of the machine on which the file is installed. */
  hint?: string;
  include: IncludeFiles;
}

export interface Machine {
  name: string;
  /** The cluster or pair that it belongs to. */
  cluster: string | null;
  addresses: readonly { interface: string; address: string; prefixLength: number }[];
}

export interface ImportRequest {
  files: readonly HostFile[];
  /** The enrolled machines, or null without a controller. */
  machines: readonly Machine[] | null;
  /** Machines that the user named as hosts, without a file. */
  hosts?: readonly string[];
  name?: string;
  /** The names of existing clusters and pairs, besides those of the machines. */
  takenNames?: readonly string[];
}

export type Verdict = "taken-over" | "behaves-differently" | "no-equivalent";

export const verdictTitles: Record<Verdict, string> = {
  "taken-over": "Taken over",
  "behaves-differently": "Behaves differently",
  "no-equivalent": "No equivalent",
};

export interface ReportItem extends Position {
  /** Without passwords and script arguments. */
  statement: string;
  verdict: Verdict;
  /** Empty if the enclosing block's note applies, or there is nothing to add. */
  note: string;
}

/** Fields as they are written in a fleet file. Those that are undefined keep their default. */
export type Written = Record<string, unknown>;

export interface ImportedHost {
  name: string;
  dedicatedIp: string | null;
  /** A value that the user has to fill in or check. */
  todo: string | null;
}

export interface ImportedRule {
  name: string;
  comment: string;
  fields: Written;
}

export interface ImportedCluster {
  name: string;
  vips: string[];
  failbackDelayS: number;
  /** In the order of their host IDs. */
  hosts: ImportedHost[];
  rules: ImportedRule[];
}

export interface Conversion {
  clusters: ImportedCluster[];
  /** Values that a plan needs and the files lack. */
  missing: string[];
  /** Differences that the user should check before the switch. */
  warnings: string[];
  items: ReportItem[];
}
