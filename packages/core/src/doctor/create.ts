/** Creates risks with the defaults of their code. */
import { type Place, problemCodes, type RiskCode } from "../problems/index.ts";
import type { Risk } from "./risk.ts";

export const severityOf = { error: "serious", warn: "warning", note: "note" } as const;

export interface RiskDetails
  extends Pick<Risk, "message" | "evidence" | "fix" | "repair">,
    Partial<Pick<Risk, "severity" | "service">> {
  node?: string;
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

export function createRisk(code: RiskCode, place: Place, { node, key, ...details }: RiskDetails): Risk {
  return {
    id: riskId(place, code, details.service, node, key),
    source: "check",
    code,
    severity: code === "not-checked" ? "unchecked" : severityOf[problemCodes[code].severity],
    place,
    service: null,
    nodes: node === undefined ? [] : [node],
    ...details,
    acceptance: null,
  };
}
