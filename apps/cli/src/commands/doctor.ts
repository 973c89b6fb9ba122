/** `bulkhead doctor`: lists what could keep the fleet from surviving a failure. */

import {
  type ReadinessReport,
  type Risk,
  type RiskAcceptance,
  riskCountsText,
  verdictLabels,
} from "@bulkhead/core/doctor/risk";
import { howToFix } from "@bulkhead/core/fleet";
import { type Command, Option } from "commander";
import { ago, printReport, timeText } from "../output.ts";
import type { Session } from "../session.ts";
import { isTerminal } from "../terminal.ts";

interface DoctorOptions {
  accept?: string;
  reason?: string;
  unaccept?: string;
}

export function addDoctor(program: Command, session: Session): void {
  program
    .command("doctor")
    .description("check readiness for production; exits with 1 if a risk is serious or a check could not run")
    .argument("[name]", "a cluster, pair, service or node, or controller (default: everything)")
    .option("--accept <id>", "accept this risk, so that it no longer affects the exit code")
    .option("--reason <text>", "why the risk is acceptable, for the audit log")
    .addOption(new Option("--unaccept <id>", "withdraw the acceptance of this risk").conflicts("accept"))
    .action(
      async (name: string | undefined, { accept, reason, unaccept }: DoctorOptions, command: Command) => {
        if ((accept === undefined) !== (reason === undefined) || reason?.trim() === "")
          command.error("error: use --accept together with a --reason", { exitCode: 2 });
        const { doctor } = session.api();
        if (accept !== undefined && reason !== undefined)
          return printReport(
            session.json(),
            await doctor.accept.mutate({ id: accept, reason }),
            ({ message }) => `Accepted: ${message}`,
          );
        if (unaccept !== undefined)
          return printReport(
            session.json(),
            await doctor.unaccept.mutate({ id: unaccept }),
            ({ message }) => `No longer accepted: ${message}`,
          );
        const report = await doctor.report.query({ name: name ?? null, fresh: true });
        printReport(session.json(), report, reportText);
        if (report.verdict !== "ready") process.exitCode = 1;
      },
    );
}

function reportText({
  verdict,
  risks,
  unusedAcceptances,
  covers,
  checkedAt,
  passed = [],
}: ReadinessReport): string {
  const canAccept = risks.some(({ source, acceptance }) => source !== "problem" && acceptance === null);
  const summary = `${verdictLabels[verdict]}: ${riskCountsText(risks)}. Checked ${covers.join(", ") || "nothing"} ${ago(checkedAt)}.`;
  const findings = [
    ...risks.map(riskText),
    ...unusedAcceptances.map((one) => acceptedText(`accepted, no longer found: ${one.message}`, one)),
  ];
  const hint = canAccept ? ["To accept a risk: bulkhead doctor --accept ID --reason TEXT"] : [];
  // Scripts read the verdict from the end.
  if (!isTerminal()) return [...findings, [summary, ...hint].join("\n")].join("\n\n");
  const passes = passed.length > 0 ? [`passed: ${passed.join(" ")}`] : [];
  return [summary, ...findings, ...passes, ...hint].join("\n\n");
}

function riskText({ id, source, code, severity, message, evidence, fix, acceptance }: Risk): string {
  if (acceptance) return acceptedText(`accepted: ${message}`, acceptance);
  return [
    `${severity}: ${message}`,
    ...evidence.map((line, index) => field(index === 0 ? "Evidence:" : "", line)),
    field(howToFix, fix),
    source === "problem" ? field("Problem:", code) : field("ID:", id),
  ].join("\n");
}

function acceptedText(title: string, { id, reason, by, at }: RiskAcceptance): string {
  return [title, field("Reason:", `${reason} (${by}, ${timeText(at)})`), field("ID:", id)].join("\n");
}

const field = (label: string, text: string): string =>
  `  ${label.padEnd(12)}${text.replaceAll("\n", `\n${" ".repeat(14)}`)}`;
