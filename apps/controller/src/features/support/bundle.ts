/** Collects a support bundle. A part that fails is listed as missing, and the rest is still collected. */
import { setImmediate } from "node:timers/promises";
import type { Actor, Missing, SupportBundle } from "@bulkhead/api";
import { errorText, escapeControls, mask } from "@bulkhead/core/fleet";
import { secretMasker } from "@bulkhead/core/secrets";
import { eventBy } from "../../base/audit-events.ts";
import { productVersion } from "../../base/paths.ts";
import { fleetFiles } from "./fleet-files.ts";
import { knownSecrets } from "./known-secrets.ts";
import { chosenNodes, nodeFiles } from "./node-files.ts";
import type { Sources } from "./sources.ts";

export async function collectBundle(
  sources: Sources,
  actor: Actor,
  names: readonly string[],
): Promise<SupportBundle | Missing> {
  const { db, clock, services } = sources;
  const createdAt = clock.nowMs();
  const nodes = chosenNodes(services.fleet.snapshot(), names);
  if ("missing" in nodes) return nodes;
  const masked = secretMasker(await knownSecrets(sources));
  const { files: ofNodes, omitted } = await nodeFiles(sources, nodes, masked);
  const files: SupportBundle["files"] = [];
  for (const { read, ...file } of fleetFiles(sources, masked)) {
    // Agents' reports are handled between files, which are large in a large fleet.
    await setImmediate();
    try {
      files.push({ ...file, text: await read() });
    } catch (error) {
      omitted.push({ what: file.path, why: masked(errorText(error), "bulkhead") });
    }
  }
  const bundle = { createdAt, files: [...files, ...ofNodes], omitted };
  const detail = { names: [...names], files: bundle.files.length + 1, omitted: omitted.length };
  const object = { kind: "fleet", name: "fleet" };
  await db.audit.append(
    eventBy(actor, { at: createdAt, action: "support.bundle", object, outcome: "done", detail }),
  );
  const readme = { path: "README.txt", description: "what is in the bundle, and what is missing" };
  return { ...bundle, files: [{ ...readme, text: readmeText(bundle) }, ...bundle.files] };
}

function readmeText({ createdAt, files, omitted }: SupportBundle): string {
  const width = Math.max(...files.map(({ path }) => path.length));
  return [
    `Support bundle of Bulkhead ${productVersion()}, created at ${new Date(createdAt).toISOString()}`,
    ``,
    `Known secrets, and text that looks like one, are shown as ${mask} or as a reference to a named secret.`,
    `The files do contain host names, IP addresses, users' names and email addresses, and whatever your services`,
    `have logged. Read them before you share the bundle.`,
    ``,
    `Contents (a unit that has logged nothing has no file):`,
    ...files.map(({ path, description }) => `  ${path.padEnd(width)}  ${description}`),
    ``,
    omitted.length === 0 ? "Nothing is missing." : "Missing:",
    ...omitted.map(({ what, why }) => `  ${what}: ${escapeControls(why)}`),
    ``,
  ].join("\n");
}
