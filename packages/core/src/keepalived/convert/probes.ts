/** Builds probes: recognizes common check commands, and fits keepalived's timing into a probe's limits. */
import { formatList } from "../../fleet/index.ts";
import type { Statement } from "../parser/statements.ts";
import { type CommandOptions, type Script, toCommand, userText } from "./commands.ts";
import type { Report } from "./report.ts";
import { reviewCommand } from "./script-files.ts";
import type { Written } from "./types.ts";

export interface Check {
  kind: "tcp" | "http" | "https" | "script" | "unit" | "process";
  fields: object;
}

export interface Probe extends Check {
  timing: Written;
}

/** A value, and the statement that sets it unless it is keepalived's default. */
export type Setting = [value: number, statement: Statement | undefined];

export const isPort = (port: number): boolean => Number.isInteger(port) && port >= 1 && port <= 65_535;

const local = String.raw`(?:127\.0\.0\.1|localhost)`;
const processName = String.raw`(?:/[\w./-]*/)?(\w[\w.-]{0,99})`;
const unitName = String.raw`(\w[\w.@-]{0,99})`;

/** Matched against the command without the program's folder, quiet flags and redirections of its output. */
const knownCommands: readonly [kind: Check["kind"], pattern: RegExp, difference?: string][] = [
  ["process", new RegExp(`^(?:killall (?:-0|-s 0)|pidof(?: -s)?|pgrep -x|pkill -0 -x) ${processName}$`)],
  [
    "process",
    new RegExp(`^(?:pgrep|pkill -0) ${processName}$`),
    "The name must now match the whole process name.",
  ],
  ["unit", new RegExp(`^systemctl (?:is-active|status) ${unitName}$`)],
  ["unit", new RegExp(`^service ${unitName} status$`)],
  ...[
    `nc(?: -[vn]*z[vn]*| -w ?\\d+){1,2} ${local} (\\d+)`,
    `(?:(?:ba)?sh -c )?< ?/dev/tcp/${local}/(\\d+)`,
  ].map((source): [Check["kind"], RegExp, string] => [
    "tcp",
    new RegExp(`^${source}$`),
    "The probe connects to the host's dedicated or virtual IP instead of 127.0.0.1.",
  ]),
];

export function scriptCheck(script: Script, options: CommandOptions, report: Report): Check | null {
  const { statement } = script;
  const plain = script.argv
    .filter((word) => word !== "-q" && word !== "--quiet")
    .join(" ")
    .replace(/^(\/usr)?(\/local)?\/s?bin\//, "")
    .replace(/( ?[12&]?> ?(\/dev\/null|&[12])){1,2}$/, "");
  for (const [kind, pattern, difference] of knownCommands) {
    const [, name] = pattern.exec(plain) ?? [];
    if (name === undefined || (kind === "tcp" && !isPort(Number(name)))) continue;
    if (difference) report.differs(statement, difference);
    else report.taken(statement, `A ${kind} probe for ${name}.`);
    return { kind, fields: kind === "tcp" ? { port: Number(name) } : { name } };
  }
  const command = toCommand(script, options, report);
  if (command === null) return null;
  report.differs(
    statement,
    `It runs as ${userText(command, options)}. Only its exit status counts: stopping keepalived no longer moves the address.`,
  );
  const { warnings, unread } = reviewCommand(command, options.config);
  for (const warning of warnings) report.warn(statement, warning);
  if (unread.length > 0)
    report.warn(
      statement,
      `The import has not read ${formatList(unread)}. A check that stops keepalived or looks for it no longer works. Put a copy next to this file and import again, or read the warnings of the switch.`,
    );
  // keepalived has no sandbox.
  return { kind: "script", fields: { ...command, sandbox: false } };
}

/** Such a check always passed, because keepalived ran it. */
export function watchesKeepalived({ fields }: Check): boolean {
  return "name" in fields && /^keepalived(\.service)?$/.test(String(fields.name));
}

/** Times are in seconds. Values that are Bulkhead's defaults are left out. */
export function timingOf(
  settings: Record<"period" | "timeout" | "rise" | "fall", Setting>,
  report: Report,
): Written {
  const fit = (name: keyof typeof settings, [min, max]: [number, number], unit: "s" | ""): number => {
    const [value, statement] = settings[name];
    const scale = unit === "s" ? 1000 : 1;
    const wanted = Math.round(value * scale);
    const fitted = Math.min(max, Math.max(min, wanted));
    if (fitted === wanted) report.taken(statement);
    else
      report.warnDiffers(
        statement ?? settings.period[1],
        `The probe's ${name} is limited to ${`${fitted / scale} ${unit}`.trim()}. ${limitFixes[name]}`,
      );
    return fitted;
  };
  const unless = (value: number, usual: number) => (value === usual ? undefined : value);
  const periodMs = fit("period", [100, 60_000], "s");
  return {
    periodMs: unless(periodMs, 1000),
    timeoutMs: unless(fit("timeout", [50, periodMs], "s"), Math.min(1000, periodMs)),
    rise: unless(fit("rise", [1, 10], ""), 2),
    fall: unless(fit("fall", [1, 10], ""), 2),
  };
}

const limitFixes = {
  period: "To react after the same time as before, adjust rise and fall.",
  timeout:
    "A check that takes longer now fails. Make it faster, or raise periodMs and timeoutMs, up to 60 s.",
  rise: "To wait as long as before, raise periodMs.",
  fall: "To wait as long as before, raise periodMs.",
};

/** The `probe` or `probes` field of a rule. */
export function probeFields(probes: readonly Probe[], whenAllFail: "serve" | "stop"): Written {
  const written = probes.map(({ kind, fields, timing }) => ({
    [kind]: { ...fields, ...timing, whenAllFail: whenAllFail === "stop" ? whenAllFail : undefined },
  }));
  return written.length > 1 ? { probes: written } : { probe: written[0] };
}
