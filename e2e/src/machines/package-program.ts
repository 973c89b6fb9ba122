/** Usage: RELEASE_DIRECTORY OUT. Builds an extracted release's Debian package with its own code, but with this checkout's console. */
import { join } from "node:path";
import { checkout } from "./manual.ts";

type Step = (from: string, to: string) => Promise<unknown>;

const [release = "", out = ""] = process.argv.slice(2);
const content = join(out, "content");
await import(join(release, "packages/api/src/openapi/build-program.ts"));
const { assemble } = (await import(join(release, "scripts/lib/package/content.ts"))) as { assemble: Step };
const { packForDebian } = (await import(join(release, "scripts/lib/package/deb.ts"))) as {
  packForDebian: Step;
};
await assemble(content, join(checkout, "apps/console/out"));
await packForDebian(content, out);
