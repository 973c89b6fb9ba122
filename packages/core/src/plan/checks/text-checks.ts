/** Finds characters in fleet file values that are probably unintended. */
import { type ControlCharacter, controlCharacterIn, defineMessages } from "../../fleet/index.ts";
import { type Objects, type RefusalMessage, refusal, warnIf } from "../refusals.ts";
import type { Intent } from "../types.ts";

interface ControlCharacterMatch {
  objects: Objects;
  /** For example `mscs.data.groups.sql.resources.app.parameters.user`. */
  path: string;
  value: string;
  character: ControlCharacter;
}

const say = defineMessages({
  "control-character": ({ objects, path, character: { name, reason, fix } }: ControlCharacterMatch) =>
    refusal("B-control-character", objects, {
      about: [path],
      message: `${path} contains ${name}`,
      reason,
      fix,
    }),
});

/** A value that is already deployed is only a warning, or it would block deployments to all other clusters. */
export function checkControlCharacters(deployed: Intent | null, intent: Intent): RefusalMessage[] {
  const found = findControlCharacters(intent);
  if (found.length === 0) return [];
  const before = new Map(
    (deployed ? findControlCharacters(deployed) : []).map(({ path, value }) => [path, value]),
  );
  return found.map((match) =>
    warnIf(
      match.character.isWhitespace || before.get(match.path) === match.value,
      say("control-character", match),
    ),
  );
}

function findControlCharacters(intent: Intent): ControlCharacterMatch[] {
  const found: ControlCharacterMatch[] = [];
  const visit = (value: unknown, path: string, objects: Objects): void => {
    if (typeof value === "string") {
      const character = controlCharacterIn(value);
      // A block scalar (`key: |`) ends with a line break, and its line breaks are intentional.
      const hasLines = value.endsWith("\n") || /\.check\.(send|expect)$/.test(path);
      if (character && !(character.isWhitespace && hasLines))
        found.push({
          objects,
          path: path
            .replace(".check.bodyContains", ".contains")
            .replace(/(\.probe|\.probes\.\d+)\.check\./, "$1."),
          value,
          character,
        });
    } else if (typeof value === "object" && value !== null)
      for (const [key, item] of Object.entries(value))
        visit(
          item,
          `${path}.${Array.isArray(value) ? ((item as { name?: string } | null)?.name ?? key) : key}`,
          objects,
        );
  };
  for (const [name, cluster] of Object.entries(intent.wlbs))
    visit(cluster, `wlbs.${name}`, [["wlbs-cluster", name]]);
  for (const [name, pair] of Object.entries(intent.mscs))
    visit(pair, `mscs.${name}`, [["mscs-cluster", name]]);
  return found;
}
