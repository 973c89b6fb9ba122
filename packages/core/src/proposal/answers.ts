/** The input of a proposal. */
import type { Machine } from "../draft/machines.ts";
import type { PlainMap } from "../draft/plain-data.ts";
import type { FencingAnswers } from "../mscs/fencing/forms.ts";
import type { Survey } from "./survey.ts";

export const serviceKinds = [
  { kind: "website", title: "A website or proxy" },
  { kind: "postgresql", title: "PostgreSQL" },
  { kind: "other", title: "Another service" },
] as const;
export type ServiceKind = (typeof serviceKinds)[number]["kind"];

export interface Answers {
  kind: ServiceKind;
  machines: string[];
  /** Only a new pair needs one. */
  witness: string;
  address: string;
  /** A website's URL as it was typed. Without one, each port gets a rule of its own. */
  url: string;
  /** Any host can serve a visitor who is logged in. */
  sharesSessions: boolean;
  /** The units behind a new cluster's web server. Default: those that its hosts have found. */
  applicationUnits?: string[];
  /** The systemd unit of another service. */
  unit: string;
  /** Another service keeps nothing on its node's disk that it would miss after a failover. */
  isStateless: boolean;
  /** Null for the watchdog alone, or if `needsFencing` is false. */
  fencing: FencingAnswers | null;
}

export const surveyedMax = 64;

export type SurveyedMachine = { node: string; survey: Survey } | { node: string; error: string };

export interface Site {
  /** The fleet file so far. */
  file: PlainMap;
  machines: readonly Machine[];
  surveys: readonly SurveyedMachine[];
}

/** Why an answer doesn't work, with the fix. */
export interface Objection {
  answer: Exclude<keyof Answers, "kind" | "sharesSessions" | "applicationUnits">;
  message: string;
}

export function surveyOf({ surveys }: Site, name: string): Survey | null {
  const found = surveys.find(({ node }) => node === name);
  return found && "survey" in found ? found.survey : null;
}
