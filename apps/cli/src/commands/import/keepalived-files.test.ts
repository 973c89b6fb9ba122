import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { configuredVips } from "@bulkhead/core/keepalived/parser";
import { expect, it, onTestFinished } from "vitest";
import { readHostFiles } from "./keepalived-files.ts";

it("takes the includes of a copied /etc/keepalived from the copy", async () => {
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), "bulkhead-import-"));
  onTestFinished(() => fs.rmSync(folder, { recursive: true }));
  fs.mkdirSync(path.join(folder, "conf.d/folder.conf"), { recursive: true });
  const write = (name: string, text: string) => fs.writeFileSync(path.join(folder, name), text);
  write(
    "keepalived.conf",
    "vrrp_instance A { virtual_ipaddress {\ninclude /etc/keepalived/conf.d/*.conf\n} }",
  );
  write("conf.d/b.conf", "10.0.0.2\ninclude ../more\ninclude ../keepalived.conf\ninclude gone");
  write("conf.d/a.conf", "10.0.0.1");
  write("more", "10.0.0.3");
  const [file] = await readHostFiles([`lb-1=${folder}/keepalived.conf`]);
  expect(file?.host).toBe("lb-1");
  expect(configuredVips(file!, { hostId: null, include: file!.include })).toEqual([
    "10.0.0.1",
    "10.0.0.2",
    "10.0.0.3",
  ]);
});
