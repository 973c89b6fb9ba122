/** Runs imports on texts, and checks what must hold for every import. */
import fs from "node:fs";
import { type HostFile, type ImportRequest, includeFrom, type Machine } from "@bulkhead/core/keepalived";
import { importKeepalived, type KeepalivedImport } from "../keepalived.ts";

export const fixture = (name: string): string =>
  fs.readFileSync(new URL(`../testdata/keepalived/${name}.conf`, import.meta.url), "utf8");
export const fixtures = ["pair", "direct-routing", "everything"].map(fixture);

export function machine(name: string, ...addresses: string[]): Machine {
  const own = addresses.map((address) => ({ interface: "eth0", address, prefixLength: 24 }));
  return { name, cluster: null, addresses: own };
}

export const machines = [machine("lb-1", "10.20.0.1"), machine("lb-2", "10.20.0.2")];

/** @param name `FILE` or `HOST=FILE` */
export function hostFile(name: string, text: string, included: Record<string, string> = {}): HostFile {
  const [path = "", host = null] = name.split("=").reverse();
  const uploads = Object.entries(included).map(([path, text]) => ({ path, text }));
  return { path, text, host, include: includeFrom(uploads, { path, text }) };
}

export function run(input: string | HostFile[], more: Partial<ImportRequest> = {}): KeepalivedImport {
  const files = typeof input === "string" ? [hostFile("keepalived.conf", input)] : input;
  return importKeepalived({ files, machines, ...more });
}

/** The numbers of the lines that have more than braces and a comment, and are not in the report. */
export function unreported(text: string, { items }: KeepalivedImport): number[] {
  const reported = new Set(items.map(({ line }) => line));
  return text
    .split(/\r*\n|\r/)
    .flatMap((line, at) => (/^[{}\s]*([#!]|$)/.test(line) || reported.has(at + 1) ? [] : at + 1));
}
