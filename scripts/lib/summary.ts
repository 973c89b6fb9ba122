/** The summary that `npm start` prints when everything is running, written for a first-time user. */
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import type { ControllerInfo } from "./controller.ts";
import type { LabCheck, LabStart } from "./lab.ts";
import { defaultData, type StartOptions } from "./options.ts";
import { isInstalled } from "./product.ts";
import { print } from "./steps.ts";

type Row = [title: string, text: string];

interface Summary {
  site: ControllerInfo;
  lab: LabCheck & LabStart;
  seconds: number;
  options: StartOptions;
}

/** Lets the user watch the fleet come up. */
export function printConsoleLink(site: ControllerInfo, options: StartOptions): void {
  const rows = consoleRows(site, options).map(row).join("\n");
  print(`\n  The lab is still starting. Open the console to watch it.\n\n${rows}\n`);
}

/** A controller without an administrator has a new link after each start. */
export function printRestart(site: ControllerInfo, options: StartOptions): void {
  const rows = consoleRows(site, options).map(row).join("\n");
  print(`\n  The controller is running again.\n\n${rows}\n`);
}

export function printSummary({ site, lab, seconds, options }: Summary): void {
  const { data, withLab } = options;
  const command = `${isInstalled ? "" : "npx "}bulkhead${data === defaultData || options.isUsualData ? "" : ` --data ${quoted(data)}`}`;
  const rows = consoleRows(site, options);
  if (!withLab) rows.push(["Next", `${command} nodes token NAME   (see docs/getting-started/production.md)`]);
  else if (lab.isUp) rows.push(...labRows(lab, command));
  else rows.push(["Lab", `is not running. ${lab.why}`]);
  rows.push([
    "Command line",
    `${command} nodes   (${isInstalled ? "" : "in this directory, "}in another terminal)`,
  ]);
  rows.push(["Data, logs", data]);
  print(
    `\n  Ready in ${seconds.toFixed(0)} s.\n\n${rows.map(row).join("\n")}\n\n` +
      "  Ctrl-C stops everything. The next start resumes with the same data.\n",
  );
}

function consoleRows({ url, setupUrl }: ControllerInfo, options: StartOptions): Row[] {
  const rows: Row[] = [["Console", url]];
  if (setupUrl)
    rows.push(
      ["First sign-in", setupUrl],
      ["", "Open this link to create the first administrator. It can be used only once."],
    );
  if (process.env.SSH_CONNECTION && options.publicUrl === null && url.startsWith("http:")) {
    const { port } = new URL(url);
    rows.push([
      "Remote access",
      `ssh -L ${port}:127.0.0.1:${port} ${os.userInfo().username}@${os.hostname()}`,
    ]);
  }
  return [...rows, ...networkRows(url, options)];
}

/** The notice about a controller that is reachable over the network. The controller decides whether it serves TLS. */
function networkRows(url: string, { host, publicUrl, data }: StartOptions): Row[] {
  const authority = path.join(data, "secrets/tls/authority.crt");
  if (url.startsWith("https:"))
    return fs.existsSync(authority) ? [["Certificate", `Browsers warn until you import ${authority}`]] : [];
  if (publicUrl !== null)
    return [
      [
        "Warning",
        "Without TLS, passwords and tokens can be read on the network. See docs/guides/controller.md.",
      ],
    ];
  if (/^(127\.|::1$|localhost$)/.test(host)) return [];
  return [["Warning", "This URL bypasses your reverse proxy. Set the proxy's URL with --public-url."]];
}

function labRows(lab: Summary["lab"], command: string): Row[] {
  const isRecommended = lab.pairs === "recommended";
  const services =
    isRecommended || lab.pairs?.startsWith("replicated")
      ? "PostgreSQL at 10.77.0.50, with a replica and no shared disk"
      : "PostgreSQL at 10.77.0.50 and MQTT at 10.77.0.51, on shared disks";
  const hasPair = lab.tiers?.includes("back");
  const hasBackups = isRecommended && !lab.missingPackages?.includes("pgbackrest");
  const rows: Row[] = [
    ["Lab", "a real fleet on this machine, with each node in separate kernel namespaces:"],
    ["", "web-1 web-2 web-3  share the virtual IP 10.77.0.100 (WLBS)"],
  ];
  if (hasPair)
    rows.push(
      ["", `db-1 db-2          ${services} (MSCS)`],
      [
        "",
        `witness-1          the pair's third quorum vote${hasBackups ? ", and the database's backups" : ""}`,
      ],
    );
  rows.push(["", "client             20 new connections per second to 10.77.0.100"]);
  if (!hasPair)
    rows.push(["", "The web pages return 503: their database needs the pair, which is not running."]);
  for (const remark of [...(lab.limits ?? []), ...lab.problems]) rows.push(["Warning", remark]);
  rows.push(
    ["Try", `${command} lab kill web-2`],
    ["", "and watch the console: web-1 and web-3 take over its clients. To power it back on:"],
    ["", `${command} lab heal web-2`],
  );
  return rows;
}

function row([title, text]: Row): string {
  const indent = " ".repeat(18);
  return `  ${title.padEnd(16)}${text.trim().replaceAll("\n", `\n${indent}`)}`;
}

/** Quotes `text` as one word for a POSIX shell. */
function quoted(text: string): string {
  return /^[\w./:@%+-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;
}
