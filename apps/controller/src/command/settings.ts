/**
 * Loads the settings of `bulkhead server`. The precedence is options, environment, file, defaults. An invalid value aborts the start
 * before anything is changed.
 */

import { dirname, resolve } from "node:path";
import { readLimited } from "@bulkhead/runtime/user-input";
import { readSettings, type Setting } from "@bulkhead/spec";
import { defaultDataDir, systemConfigFile } from "../base/paths.ts";
import { StartupError } from "../base/startup-error.ts";
import { fields, InvalidSetting, type Settings } from "./setting-fields.ts";

const usageError = (message: string) => new StartupError(message, 2);

type Name = keyof Settings;
type Given = Partial<Record<Name, string>>;

export interface Sources {
  /** Null uses the file in /etc, if it exists. */
  file: string | null;
  /** Command-line options. */
  options: Given;
  env: NodeJS.ProcessEnv;
}

/** Throws `StartupError`. */
export function settingsFrom({ file, options, env }: Sources): Settings {
  const settings: Settings = {
    address: "127.0.0.1",
    port: 7700,
    publicUrl: null,
    peerUrl: null,
    data: defaultDataDir(),
    database: null,
    certificate: null,
    certificateKey: null,
    trustedProxies: [],
    logLevel: "info",
  };
  const path = resolve(file ?? systemConfigFile);
  for (const setting of settingsOf(path, file !== null))
    put(settings, setting, { where: `${path}, line ${setting.line}: `, base: dirname(path) });
  const variables: Given = {
    ...(env["BULKHEAD_DATA"] ? { data: env["BULKHEAD_DATA"] } : {}),
    ...(env["BULKHEAD_DATABASE_URL"] ? { database: env["BULKHEAD_DATABASE_URL"] } : {}),
  };
  const here = { base: process.cwd() };
  for (const [name, value] of entries(variables)) put(settings, { name, value }, { ...here, where: "" });
  for (const [name, value] of entries(options))
    put(settings, { name, value, shown: fields[name].option.split(" ")[0] }, { ...here, where: "" });
  checkCombinations(settings);
  return settings;
}

/** Rejects settings that are valid individually but not in combination. */
function checkCombinations({ certificate, certificateKey, publicUrl }: Settings): void {
  const hasFile = certificate !== null && certificate !== "own";
  if (hasFile && certificateKey === null)
    throw usageError("certificate is set to a file, but its key is missing. Add certificateKey: FILE.");
  if (!hasFile && certificateKey !== null)
    throw usageError("certificateKey is set without a certificate file. Add certificate: FILE.");
  if (certificate !== null && publicUrl?.startsWith("http:"))
    throw usageError(
      `publicUrl ${publicUrl} uses plain HTTP, but a certificate is set. Use ${publicUrl.replace("http:", "https:")}.`,
    );
}

const entries = (given: Given) => Object.entries(given) as [Name, string][];

function settingsOf(path: string, isNamed: boolean): Setting[] {
  const text = textOf(path, isNamed);
  if (text === null) return [];
  const { settings, problems } = readSettings(text);
  const [problem] = problems;
  if (problem) throw usageError(`${path}, line ${problem.line}: ${problem.message}. ${problem.fix}`);
  for (const { name, line } of settings)
    if (!Object.hasOwn(fields, name))
      throw usageError(
        `${path}, line ${line}: unknown setting ${name}. Valid settings: ${Object.keys(fields).join(", ")}.`,
      );
  return settings;
}

/** Null if the default file does not exist. */
function textOf(path: string, isNamed: boolean): string | null {
  try {
    return readLimited(path);
  } catch (error) {
    const { code = "error" } = error as NodeJS.ErrnoException;
    if (code === "ENOENT" && !isNamed) return null;
    const why = code === "EACCES" ? "permission denied; run the command as root" : code;
    throw usageError(`The settings in ${path} cannot be read: ${why}.`);
  }
}

interface RawSetting {
  name: string;
  value: string | string[] | null;
  /** The option as typed, if it differs from the setting's name. */
  shown?: string | undefined;
}

function put(
  settings: Settings,
  { name, value, shown = name }: RawSetting,
  { where, base }: { where: string; base: string },
): void {
  if (value === null)
    throw usageError(`${where}${shown} has no value. Add one after the colon, or remove the line.`);
  if (typeof value !== "string" && name !== "trustedProxies")
    throw usageError(`${where}${shown} takes one value, not a list.`);
  const field = fields[name as Name];
  try {
    Object.assign(settings, { [name]: field.read(String(value).trim(), base) });
  } catch (error) {
    if (!(error instanceof InvalidSetting)) throw error;
    throw usageError(
      `${where}${shown}${error.isSecret ? "" : ` ${String(value)}`} ${error.message}. ${error.fix}`,
    );
  }
}
