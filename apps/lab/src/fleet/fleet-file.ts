/** Builds the lab's fleet file: `fleet-recommended.yaml` or `fleet.yaml`, without the parts that this machine cannot run. */

export interface FleetFileOptions {
  /** Contents of `fleet.yaml`. The back tier must be its last section, and `queue` the pair's last group. */
  file: string;
  /** Contents of `fleet-pair-2.yaml`: a second pair, indented to fit under `mscs:`. */
  secondPair: string;
  /** Contents of `fleet-replicated.yaml`, which replaces the groups of the first pair. Null for shared disks. */
  replicatedGroups: string | null;
  hasBackTier: boolean;
  hasSecondPair: boolean;
  /** Whether the message broker for the `queue` group is installed. */
  hasBroker: boolean;
  /** Whether spare nodes behind a router check the site. */
  hasRouter?: boolean;
  hasPooler?: boolean;
  /** PostgreSQL's bin directory. If several versions are installed, the pair must use the one that initialized the disk. */
  postgresPrograms: string | null;
  /** Corosync token timeout of the pairs, in ms. Null for the shortest, with which failovers take the least time. */
  tokenMs: number | null;
}

const remoteCheck = "outsideCheck: { observers: [spare-1, spare-2], http: { path: /whoami } }";

export function buildFleetFile(parts: FleetFileOptions): string {
  const file = parts.hasRouter ? parts.file.replace("path: /healthz } }", `$&, ${remoteCheck}`) : parts.file;
  if (!parts.hasBackTier) return file.replace(/^mscs:[\s\S]*$/m, "").replace(", uses: [data/sql]", "");
  const pooled = parts.hasPooler ? file.replace("uses: [data/sql]", "$&, pgbouncer: true") : file;
  const shared = parts.hasBroker ? pooled : pooled.replace(/^ {6}queue:\n(?: {8}.*\n)*/m, "");
  const pair = shared.replace(/^ {4}groups:\n[\s\S]*$/m, (groups) => parts.replicatedGroups ?? groups);
  const all = parts.hasSecondPair ? `${pair}${parts.secondPair}` : pair;
  const timed = all.replaceAll(/^( +)witness: .*$/gm, `$&\n$1tokenMs: ${parts.tokenMs ?? 1000}`);
  return timed.replaceAll("type: postgresql,", `type: postgresql, binDir: ${parts.postgresPrograms},`);
}

export interface RecommendedFileOptions
  extends Pick<FleetFileOptions, "hasBackTier" | "hasRouter" | "hasPooler"> {
  /** Contents of `fleet-recommended.yaml`. The back tier must be its last section. */
  file: string;
  hasBackups: boolean;
  /** Replaces the recommended timing, unless it is null. */
  tokenMs: number | null;
}

export function buildRecommendedFile({ file, tokenMs, ...parts }: RecommendedFileOptions): string {
  const edits: [isNeeded: boolean | undefined, from: RegExp, to: string][] = [
    [parts.hasRouter, /^( +)outsideCheck:\n/m, "$&$1  observers: [spare-1, spare-2]\n"],
    [tokenMs !== null, /timing: \w+/, `tokenMs: ${tokenMs}`],
    [!parts.hasBackups, /^ +backup: .*\n/m, ""],
    [!parts.hasPooler, /^ +pgbouncer: .*\n/m, ""],
    [!parts.hasBackTier, /^ +#.*\n +uses: [\s\S]*/m, ""],
  ];
  return edits.reduce((text, [isNeeded, from, to]) => (isNeeded ? text.replace(from, to) : text), file);
}
