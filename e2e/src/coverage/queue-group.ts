/** Puts a server into the lab's group `queue`, in place of its broker, and tests its row of the table. */
import { afterAll, beforeAll, describe } from "vitest";
import { deploy } from "../fleet.ts";
import { nodes, sh } from "../replicated/pair.ts";
import { nodeOf, type Subject, testCells } from "./cells.ts";

export const address = "10.77.0.51";
export const inQueue = { service: "data/queue", disk: "/srv/queue" };

interface Server extends Omit<Subject, keyof typeof inQueue> {
  /** Its fields in the fleet file, and its probe. */
  fields: string;
  probe?: string;
  /** Scripts for both nodes, and for the one that has the disk. */
  install?: string;
  createData?: string;
}

export type Redeploy = (moreFields: string) => (yaml: string) => string;

/** The group's server is the last entry of the file. */
const withServer = (entry: string) => (yaml: string) =>
  yaml.replace(/(10\.77\.0\.51\/24 \}\n)[\s\S]*/, (_, kept: string) => `${kept}${entry}`);

export function testServer(
  title: string,
  server: Server,
  more?: (subject: Subject, edit: Redeploy) => void,
): void {
  const { kind, fields, probe, install = "true", createData = "true" } = server;
  const edit: Redeploy = (moreFields) =>
    withServer(`          server: { type: ${kind}, ${fields}, dependsOn: [disk, ip], ${moreFields} }\n`);
  const subject = { ...server, ...inQueue, addProbe: () => deploy(edit(`probe: { ${probe} }`)) };
  describe(title, () => {
    beforeAll(async () => {
      await Promise.all(nodes.map((node) => sh(node, install)));
      await sh(await nodeOf(subject), createData);
      await deploy(edit(""));
    });
    afterAll(() => deploy(withServer("")));
    testCells(subject, () => more?.(subject, edit));
  });
}
