/** Offers real packages to the lab's nodes. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { outputOf } from "../system.ts";

const repository = readFileSync(join(import.meta.dirname, "apt-repository.sh"), "utf8");

export const sh = async (node: string, script: string, input = ""): Promise<string> =>
  (await outputOf(node, ["sh", "-ec", script], input)).trim();

export const publish = (node: string, version: number): Promise<string> =>
  sh(node, `cat > /tmp/repository.sh; sh /tmp/repository.sh ${version}`, repository);

export const bootOf = (node: string): Promise<string> => sh(node, "cat /proc/sys/kernel/random/boot_id");

/** The evidence of the update to version 2: it ran once, took a default answer, and kept the admin's file. */
export const traces = ["ran", "blue", "edited by the admin"];
export const tracesOn = async (node: string): Promise<string[]> =>
  (await sh(node, "cat /srv/updates /srv/answer /etc/lab-settings.conf")).split("\n");
