/** Runs the code blocks of the PostgreSQL guides in the lab. */
import { readPage } from "../machines/manual.ts";
import { nodes, protectedPair, sh } from "../replicated/pair.ts";
import { outputOf } from "../system.ts";
import { command } from "./cluster.ts";
import { onBoth } from "./programs.ts";

export const repository = "witness-1";
export const machines = [...nodes, repository];

export class Guide {
  /** The blocks that no test has asked for yet. */
  readonly unused: Set<string>;
  private readonly blocks: string[];

  /** `values` replaces words of the page's examples. */
  constructor(page: string, values: Record<string, string | number>) {
    const text = readPage(page);
    const examples = new RegExp(`\\b(${Object.keys(values).join("|")})\\b`, "g");
    this.blocks = [...text.matchAll(/^( *)```\w+\n(.*?)^ *```$/gms)].map(([, indent, code = ""]) =>
      code
        .replaceAll(new RegExp(`^${indent}`, "gm"), "")
        .replaceAll(examples, (word) => String(values[word])),
    );
    this.unused = new Set(this.blocks);
  }

  /** The first block that contains or matches `text`. */
  block(text: string | RegExp): string {
    const found = this.blocks.find((code) =>
      typeof text === "string" ? code.includes(text) : text.test(code),
    );
    if (found === undefined) throw new Error(`The guide has no code block with "${text}".`);
    this.unused.delete(found);
    return found;
  }
}

/** Runs a block of `bulkhead` commands. */
export async function runCommands(block: string): Promise<void> {
  for (const line of block.trim().split("\n")) await command(...line.split(" ").slice(1));
}

export async function copyDirectory(from: string, to: string, directory: string): Promise<void> {
  const archive = await sh(from, `tar -cP ${directory} | base64`);
  await outputOf(to, ["sh", "-c", "base64 -d | tar -xP"], archive);
}

async function issueCertificates(): Promise<void> {
  const request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes";
  const enter = "mkdir -p /etc/pgbackrest; cd /etc/pgbackrest";
  await sh(repository, `${enter}; ${request} -subj /CN=lab -keyout ca.key -out ca.crt`);
  for (const node of nodes) await copyDirectory(repository, node, "/etc/pgbackrest");
  for (const name of machines)
    await sh(
      name,
      `${enter}; ${request} -CA ca.crt -CAkey ca.key -subj /CN=${name} -keyout host.key -out host.crt
       chown postgres host.key; rm ca.key`,
    );
}

export const backupGuide = (version: number): Guide =>
  new Guide("docs/guides/pgbackrest.md", { 15: version, "backup-1": repository });

/** Follows the backup guide from an empty repository to the first backup. */
export async function setUpBackups(guide: Guide): Promise<void> {
  await sh(repository, "rm -rf /var/lib/pgbackrest/*");
  await issueCertificates();
  for (const name of machines) {
    const settings = guide.block(name === repository ? "repo1-path=" : "repo1-host=");
    await outputOf(name, ["tee", "/etc/pgbackrest.conf"], settings);
    await sh(name, guide.block("systemctl"));
  }
  await sh(repository, guide.block("stanza-create"));
  await onBoth(guide.block("archive_mode"));
  await runCommands(guide.block("mscs restart"));
  await protectedPair();
  await sh(repository, guide.block("--type=full"));
}
