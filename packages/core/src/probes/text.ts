/** Describes probes and their programs. This text is part of the plan hash, so its wording must not change. */
import type { Probe } from "./schema.ts";

export function probeText({ check, periodMs, timeoutMs, rise, fall, whenAllFail, hookState }: Probe): string {
  const timing = `every ${periodMs} ms within ${timeoutMs} ms, up after ${rise}, down after ${fall}`;
  const hooks = hookState ? `, ${hookState} for hooks` : "";
  return `${checkText(check)} ${timing}, ${whenAllFail === "serve" ? "serves" : "stops"} when all fail${hooks}`;
}

/** Names a probe in messages. It leaves out arguments and queries, which may hold secrets. */
export function checkName(check: Probe["check"]): string {
  switch (check.kind) {
    case "tcp":
      return `TCP ${check.port}`;
    case "http":
      return `${check.tls ? "HTTPS" : "HTTP"} ${check.port} ${check.path.replace(/\?.*/, "")}`;
    case "script":
      return check.command;
    case "unit":
    case "process":
      return `${check.kind} ${check.name}`;
    case "mount":
      return `mount ${check.path}`;
  }
}

interface Program {
  command: string;
  args: string[] | null;
  user?: string;
  group?: string | null;
}

export function programText({ command, args, user, group }: Program): string {
  const account = group ? `${user ?? "nobody"}:${group}` : user;
  return [command, ...(args ?? []), ...(account ? ["as", account] : [])].join(" ");
}

function checkText(check: Probe["check"]): string {
  switch (check.kind) {
    case "script":
      return `${programText(check)}${check.sandbox === false ? " outside the sandbox" : ""}`;
    case "tcp": {
      const sent = check.send === undefined ? "" : ` sending ${JSON.stringify(check.send)}`;
      return `${checkName(check)}${sent}${check.expect === undefined ? "" : ` expecting ${JSON.stringify(check.expect)}`}`;
    }
    case "unit":
    case "process":
      return checkName(check);
    case "mount":
      return `${checkName(check)}${check.user === undefined ? "" : ` as ${check.user}`}`;
    case "http": {
      const host = check.host === null ? "" : ` of ${check.host}`;
      const body = check.bodyContains === null ? "" : ` with ${JSON.stringify(check.bodyContains)}`;
      return `${httpName(check)} ${check.port} ${check.path}${host} (${check.statusMin}-${check.statusMax}${body})`;
    }
  }
}

function httpName({ tls }: Extract<Probe["check"], { kind: "http" }>): string {
  if (tls === undefined) return "HTTP";
  const name = tls.serverName === null ? "" : ` as ${tls.serverName}`;
  if (tls.authority === "any") return `HTTPS${name}`;
  const authority = tls.authority === "system" ? "the host's store" : tls.authority.file;
  return `HTTPS${name}, checked by ${authority},`;
}
