/** Converts the checks of an LVS real server to probes, which each host runs against itself. */
import { canonicalAddress } from "../../fleet/index.ts";
import { checks } from "../parser/grammar.ts";
import { findAll, findLast, numberOf, type Statement, settingOf } from "../parser/statements.ts";
import { readScript } from "./commands.ts";
import { accountOf, type HostConfig } from "./host-configs.ts";
import type { Candidate } from "./per-host.ts";
import { type Check, isPort, type Probe, type Setting, scriptCheck, timingOf } from "./probes.ts";
import type { Report } from "./report.ts";
import { maskLine } from "./secrets.ts";

interface CheckedServer {
  config: HostConfig;
  virtualServer: Statement;
  statement: Statement;
  address: string;
  /** The port that checks connect to by default. */
  port: number;
  /** The port that a probe uses by default, if the rule has exactly one. */
  rulePort: number | null;
}

export function serverProbes(server: CheckedServer, report: Report): Candidate<Probe>[] {
  const counts = new Map<string, number>();
  return findAll(server.statement, ...Object.keys(checks)).flatMap((block) => {
    const setting = (usual: number, ...keywords: string[]): Setting => {
      const owner = [block, server.statement, server.virtualServer].find((each) =>
        findLast(each, ...keywords),
      );
      return [numberOf(owner, ...keywords) ?? usual, findLast(owner, ...keywords)];
    };
    const isScript = block.keyword === "MISC_CHECK";
    const found = checksOf(block, server, report);
    if (found.length === 0) return [];
    const period = setting(60, "delay_loop");
    const [retries, retry] = setting(isScript ? 0 : 1, "retry", "nb_get_retry");
    const timeout = isScript ? setting(period[0], "misc_timeout") : setting(5, "connect_timeout");
    const usualDelayS = isScript ? period[0] : block.keyword.endsWith("_GET") ? 3 : 1;
    const [delayS, delay] = setting(usualDelayS, "delay_before_retry");
    // A probe has no separate delay for retries, so it repeats for at least as long as they took.
    const periodS = Math.min(60, Math.max(0.1, period[0]));
    const repeats = Math.ceil((retries * (delayS || periodS)) / periodS);
    const timing = timingOf({ period, timeout, rise: [1, undefined], fall: [repeats + 1, retry] }, report);
    report.differs(
      delay,
      "A failed attempt is repeated after the probe's period, for at least as long as the retries took.",
    );
    const lateS = Math.round(repeats * periodS - retries * (delayS || periodS));
    if (lateS > 3)
      report.warnDiffers(
        period[1] ?? server.virtualServer,
        `A failing host now keeps its clients ${lateS} s longer, because a probe retries only once per period. To react sooner, lower periodMs.`,
      );
    report.differs(
      block,
      `Each host checks itself, every ${Math.min(60, period[0])} s. A host that is down is detected by its heartbeats.`,
    );
    return found.map(([check, statement]) => {
      counts.set(check.kind, (counts.get(check.kind) ?? 0) + 1);
      return {
        key: `${check.kind} ${counts.get(check.kind)}`,
        action: check.fields,
        value: { ...check, timing },
        statement,
      };
    });
  });
}

function checksOf(block: Statement, server: CheckedServer, report: Report): [Check, Statement][] {
  const leaveOut = (why: string): [] => {
    report.drop(block, why);
    report.warn(block, `This check is left out. ${why}`);
    return [];
  };
  if (block.keyword === "PING_CHECK") {
    report.differs(block, "Heartbeats detect a host that is down.");
    return [];
  }
  if (block.keyword === "MISC_CHECK") {
    const check = miscCheck(block, server, report);
    return check ? [[check, block]] : leaveOut("It has no command that can run.");
  }
  if (!/^(TCP|SMTP|HTTP|SSL)_/.test(block.keyword))
    return leaveOut("There is no such probe. Use a script, unit or process probe.");
  const target = findLast(block, "host") ?? block;
  const address = findLast(target, "connect_ip");
  if (address && canonicalAddress(address.values[0] ?? "") !== server.address)
    return leaveOut(
      "It connects to another address, and a probe checks only its own host. Use a script probe.",
    );
  const number = numberOf(target, "connect_port") ?? server.port;
  if (!isPort(number)) return leaveOut("It has no port.");
  for (const statement of [address, findLast(target, "connect_port")]) report.taken(statement);
  const port = number === server.rulePort ? undefined : number;
  if (block.keyword === "SMTP_CHECK")
    report.warnDiffers(
      block,
      "The probe only checks that the port accepts a connection. To check the greeting, use a script probe.",
    );
  if (block.keyword.endsWith("_CHECK")) return [[{ kind: "tcp", fields: { port } }, block]];
  const urls = findAll(block, "url");
  if (urls.length === 0) return leaveOut("It has no url, so keepalived ignores it too.");
  return urls.map((url) => [requestCheck(url, { block, server, port }, report), url]);
}

function miscCheck(block: Statement, { config, address }: CheckedServer, report: Report): Check | null {
  const script = readScript(findLast(block, "misc_path"), report);
  if (script === null) return null;
  const own = new RegExp(`(?<![\\w.])${address.replaceAll(".", "\\.")}(?![\\w.])`, "g");
  const local = (text: string) => text.replace(own, address.includes(":") ? "::1" : "127.0.0.1");
  report.differs(
    script.statement,
    "Copy the script to every host. The host's own address in its arguments is replaced with the loopback address.",
  );
  report.warnDropped(
    findLast(block, "misc_dynamic"),
    "A probe cannot change a weight. Make the script exit with 0 whenever the host can serve.",
  );
  const user = findLast(block, "user");
  report.taken(user);
  const options = { config, account: accountOf(config, user?.values), stem: "check" };
  return scriptCheck({ ...script, line: local(script.line), argv: script.argv.map(local) }, options, report);
}

interface Request {
  block: Statement;
  server: CheckedServer;
  port: number | undefined;
}

function requestCheck(url: Statement, { block, server, port }: Request, report: Report): Check {
  const path = settingOf(url, "path") ?? "/";
  if (!/^\/[!-~]{0,1023}$/.test(path) || maskLine(path, report.secrets) !== path) {
    report.warnDropped(
      findLast(url, "path"),
      "The path is invalid or seems to have a token. Use a script probe with a named secret.",
    );
    report.differs(url, "It only checks that the port accepts a connection.");
    return { kind: "tcp", fields: { port } };
  }
  report.taken(url);
  report.taken(findLast(url, "path"));
  report.warnDropped(
    findLast(url, "digest"),
    "A probe does not compare a digest. To check the response, set contains.",
  );
  /** Returns the statement's value if it has this form. */
  const valid = (statement: Statement | undefined, form: RegExp, why: string): string | undefined => {
    const value = statement?.values[0] ?? "";
    const isValid = form.test(value) && maskLine(value, report.secrets) === value;
    if (isValid) report.taken(statement);
    else report.warnDropped(statement, `${why} Set the value in the probe, or use a script probe.`);
    return isValid ? value : undefined;
  };
  const hostLine = [url, block, server.statement, server.virtualServer]
    .map((each) => findLast(each, "virtualhost"))
    .find(Boolean);
  const host = valid(hostLine, /^[\w.:[\]-]{1,253}$/, "This is not a host name.");
  const isPlain = !findLast(url, "regex_no_match", "regex_options");
  const contains = valid(
    findLast(url, "regex"),
    isPlain ? /^[\w ,:;"'=<>/@!-]{1,1024}$/ : /^$./,
    "A probe can only look for a fixed string (contains).",
  );
  const isTls = block.keyword === "SSL_GET";
  if (isTls) report.taken(findLast(block, "enable_sni"));
  const serverName = isTls
    ? valid(findLast(block, "sni_name"), /^[a-z]([\w.-]{0,200}[a-z\d])?$/i, "This is not a host name.")
    : undefined;
  return {
    kind: isTls ? "https" : "http",
    fields: { path, port, host, status: statusOf(url, report), contains, serverName },
  };
}

/** keepalived takes a list of codes and ranges, and a probe takes one range. */
function statusOf(url: Statement, report: Report): number | string | undefined {
  const statements = findAll(url, "status_code");
  const ranges = statements
    .flatMap(({ values }) => values.filter((value) => /^[1-5]\d\d(-[1-5]\d\d)?$/.test(value)))
    .map((value) => value.split("-").map(Number));
  const [min, max] =
    ranges.length > 0 ? [Math.min(...ranges.flat()), Math.max(...ranges.flat())] : [200, 299];
  for (const statement of statements)
    if (ranges.length === 1) report.taken(statement);
    else
      report.warnDiffers(
        statement,
        `A probe accepts one range of codes: ${min} to ${max}. If that includes a failure, narrow its status.`,
      );
  if (min === max) return min;
  return min === 200 && max === 399 ? undefined : `${min}-${max}`;
}
