/** Decides whether the source's indexes on text are valid on a node. Only known and equal versions prove that. */
import { error, type Finding, warning } from "../../../fixes/finding.ts";
import { defineMessages } from "../../../fleet/index.ts";
import type { Collation, MoveIn, SourceData } from "./facts.ts";
import { type Difference } from "./findings.ts";

const say = defineMessages({
  "locale-missing": (locale: string, node: string) =>
    error(`The source uses the locale ${locale}, which ${node} lacks.`, "Install that locale on both nodes."),
  "icu-missing": (node: string) =>
    error(`The source sorts text with ICU, which PostgreSQL on ${node} lacks.`, "Install a build with ICU."),
  "other-version": (theirs: string, ours: string, setup: MoveIn) =>
    mismatch(`the source sorts with ${theirs}, and ${setup.installation.node} with ${ours}`, setup),
  "unknown-version": (locale: string, setup: MoveIn) =>
    mismatch(`the source has no collation version for ${locale}, as on Alpine Linux`, setup),
  "other-order": (locale: string, setup: MoveIn) =>
    mismatch(`the source and ${setup.installation.node} sort text differently in ${locale}`, setup),
});

function mismatch(cause: string, { source }: MoveIn): Finding {
  const message = `Indexes on text could return wrong results: ${cause}.`;
  return source.willReindex
    ? warning(message, "Run REINDEX in every database right after the cutover.")
    : error(
        message,
        "Use the source's operating system release, or set willReindex (--will-reindex) and run REINDEX after the cutover.",
      );
}

export function collationsOf({ databases }: SourceData): Collation[] {
  return databases.flatMap(({ collation, catalog }) => [collation, ...(catalog?.collations ?? [])]);
}

export function sortOrderDifferences(setup: MoveIn): Difference[] {
  const { node, missingLocales, otherOrders } = setup.installation;
  const versions = collationsOf(setup.data).flatMap((collation) => {
    if (collation.provider === "i") return icuDifference(collation, setup) ?? [];
    return (collation.provider === "c" && libcDifference(collation, setup)) || [];
  });
  return [
    ...missingLocales.map((locale) => say("locale-missing", locale, node)),
    ...versions,
    ...otherOrders.map((locale) => say("other-order", locale, setup)),
  ];
}

function libcDifference({ locale, recorded }: Collation, setup: MoveIn): Difference | null {
  // These sort by code point, and have no version.
  if (/^(C|POSIX)(\.|$)/i.test(locale)) return null;
  const ours = setup.installation.glibc;
  // A data directory can come from another system than the one that now writes its indexes.
  const theirs = recorded === undefined ? [setup.server.glibc] : [recorded, setup.server.glibc];
  const other = theirs.find((version) => version !== null && version !== ours);
  if (other) return say("other-version", `glibc ${other}`, ours ?? "another library", setup);
  return theirs.includes(null) ? say("unknown-version", locale, setup) : null;
}

function icuDifference({ locale, recorded }: Collation, setup: MoveIn): Difference | null {
  const { icu: ours, node } = setup.installation;
  if (ours === null) return say("icu-missing", node);
  // A locale's version begins with that of the root collation.
  const theirs = [recorded, setup.server.icu].map((version) => version?.split(".").slice(0, 2).join("."));
  const other = theirs.find((version) => version !== undefined && version !== ours);
  if (other) return say("other-version", `ICU collation ${other}`, ours, setup);
  return theirs.includes(undefined) ? say("unknown-version", locale, setup) : null;
}
