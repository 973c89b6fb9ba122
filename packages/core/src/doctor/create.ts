/** Creates risks with the defaults of their code. */
import { type Message, render } from "../fleet/index.ts";
import {
  type FindingText,
  type Place,
  problemCodes,
  type RiskCode,
  type Severity,
} from "../problems/index.ts";
import type { Risk, RiskSeverity } from "./risk.ts";

/** The words of the published report. */
export const riskSeverityOf: Record<Severity, RiskSeverity> = {
  error: "serious",
  unknown: "unchecked",
  warn: "warning",
  note: "note",
};

type RiskText = Message<FindingText & Pick<Risk, "evidence">>;

export interface RiskScope extends Partial<Pick<Risk, "service">> {
  severity?: Severity;
  place: Place;
  node?: string | undefined;
  /** Tells apart risks with the same code, service and node. */
  key?: string;
}

/** Acceptances store the ID, so its format must not change. It needs no quoting in a shell, and survives a controller takeover. */
export function riskId({ kind, name }: Place, ...parts: (string | null | undefined)[]): string {
  return [kind === "controller" ? kind : name, ...parts]
    .filter(Boolean)
    .join(":")
    .replaceAll(/[^\w.:/@-]/g, (character) => `%${character.charCodeAt(0).toString(16)}`);
}

/** Renders the risk's text. */
export function createRisk(code: RiskCode, scope: RiskScope, text: RiskText): Risk {
  const { place, node, service = null, key, severity } = scope;
  return {
    id: riskId(place, code, service, node, key),
    source: "check",
    code,
    severity: riskSeverityOf[severity ?? (code === "not-checked" ? "unknown" : problemCodes[code].severity)],
    place,
    service,
    nodes: node === undefined ? [] : [node],
    ...render(text),
    acceptance: null,
  };
}
