/** tar reads what `packBundle` writes. */
import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";
import { packBundle } from "./support-archive.ts";

it("keeps long paths, empty files, whole blocks and other scripts, inside one directory", async () => {
  const texts = {
    [`nodes/${"n".repeat(63)}/${"é".repeat(80)}.log`]: "grüß\n",
    empty: "",
    "../block": "x".repeat(512),
  };
  const files = Object.entries(texts).map(([path, text]) => ({ path, text, description: "" }));
  const input = Buffer.from(await packBundle("bundle", { createdAt: 1e12, files, omitted: [] }));
  const tar = (...args: string[]): string =>
    execFileSync("tar", ["-zf", "-", ...args], { input, encoding: "utf8" });
  for (const { path, text } of files) expect(tar("-xO", `bundle/${path.replace("../", "")}`)).toBe(text);
});
