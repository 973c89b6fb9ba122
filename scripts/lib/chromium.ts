/** Finds a Chromium for the browser tests: an installed one, else the system package, else Playwright's download. */
import fs from "node:fs";
import path from "node:path";
import { osReleaseField } from "../../packages/core/src/fleet/distributions.ts";
import { canInstall, installSystemPackages, osRelease } from "./apt.ts";
import { attempt } from "./run.ts";

const names = [
  "chromium-headless-shell",
  "chromium",
  "chromium-browser",
  "google-chrome",
  "google-chrome-stable",
];

/** The path of the executable, or null if none can be installed. */
export async function findChromium(): Promise<string | null> {
  const found = findInstalled();
  if (found !== null) return found;
  if (await canInstall()) {
    for (const name of ["chromium-headless-shell", "chromium"]) {
      await installSystemPackages({ packages: [name], purpose: "the browser tests", assumeYes: true });
      const installed = findInstalled();
      if (installed !== null) return installed;
    }
  }
  return download();
}

/** For an installation together with other packages, which all fail if one is unknown. Ubuntu has no such package. */
export function missingChromiumPackages(): string[] {
  const isDebian = osReleaseField(osRelease(), "ID") === "debian";
  return isDebian && findInstalled() === null ? ["chromium-headless-shell"] : [];
}

function findInstalled(): string | null {
  if (process.env.CHROMIUM_PATH) return process.env.CHROMIUM_PATH;
  const folders = (process.env.PATH ?? "").split(path.delimiter).concat("/usr/bin", "/usr/local/bin");
  for (const name of names) {
    const file = folders
      .map((folder) => path.join(folder, name))
      .find((candidate) => fs.existsSync(candidate));
    if (file) return file;
  }
  return null;
}

async function download(): Promise<string | null> {
  const { code } = await attempt("npx", ["--no-install", "playwright", "install", "chromium-headless-shell"]);
  if (code !== 0) return null;
  const { chromium } = await import("@playwright/test");
  return fs.existsSync(chromium.executablePath()) ? chromium.executablePath() : null;
}
