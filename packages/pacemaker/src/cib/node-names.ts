/**
 * Translates node names for an adopted pair, where Pacemaker's names (`db-3.example.com`) can differ from the
 * enrolled ones. It wraps the Pacemaker tools, so that all other code sees only the enrolled names.
 */

import type { MscsPolicy } from "@bulkhead/core/mscs";
import { type Execute, executeOk } from "@bulkhead/runtime/machine";
import { childrenNamed, parseXml } from "../xml.ts";

/** A node's name in Pacemaker and in the fleet. */
interface NodeNames {
  pacemaker: string;
  fleet: string;
}

interface Membership {
  /** This node's enrolled name. */
  node: string;
  policy: MscsPolicy;
}

/** Command-line options that take a node name. */
const nodeOptions = ["--node", "--remove", "--confirm", "--reboot", "--history"];
/** The CIB attributes that contain node names. Others, such as parameter values, are not translated. */
const cibNameAttributes = ["uname", "node", "on_node"];
/** crm_mon output has node names in more attributes. It is never written back. */
const crmMonNameAttributes = [...cibNameAttributes, "name", "target", "delegate", "client", "origin"];

/**
 * Wraps `run` to translate node names in its input and output. A pair that Bulkhead set up needs no
 * translation.
 */
export function withFleetNames(run: Execute, membership: () => Membership | null): Execute {
  let known: NodeNames[] | null = null;
  return async (command, args, options = {}) => {
    const pair = membership();
    if (pair?.policy.engine !== "adopted") return run(command, args, options);
    known ??= await readNames(run, pair).catch(() => null);
    const names = (known ?? []).filter(({ pacemaker, fleet }) => pacemaker !== fleet);
    if (names.length === 0) return run(command, args, options);
    const given = args.map((arg, index) =>
      nodeOptions.includes(args[index - 1] ?? "")
        ? (names.find(({ fleet }) => fleet === arg)?.pacemaker ?? arg)
        : arg,
    );
    const stdin = options.stdin && renamed(options.stdin, cibNameAttributes, names.map(reversed));
    const done = await run(command, given, stdin === undefined ? options : { ...options, stdin });
    const attributes = command === "crm_mon" ? crmMonNameAttributes : cibNameAttributes;
    return { ...done, stdout: renamed(done.stdout, attributes, names) };
  };
}

/**
 * Queries this node's Pacemaker name; the remaining name belongs to the peer. Rejects if Pacemaker is down.
 */
async function readNames(run: Execute, { node, policy }: Membership): Promise<NodeNames[]> {
  const own = (await executeOk(run, ["crm_node", "--name"])).trim();
  const nodes = parseXml(await executeOk(run, ["cibadmin", "--query", "--scope", "nodes"]), "nodes");
  const others = childrenNamed(nodes, "node").flatMap(({ attributes }) => attributes["uname"] ?? []);
  const peer = policy.nodes.find((item) => item.node !== node)?.node;
  const [other, ...more] = others.filter((name) => name !== own);
  const isPair = other !== undefined && more.length === 0 && peer !== undefined;
  return [{ pacemaker: own, fleet: node }, ...(isPair ? [{ pacemaker: other, fleet: peer }] : [])];
}

function reversed({ pacemaker, fleet }: NodeNames): NodeNames {
  return { pacemaker: fleet, fleet: pacemaker };
}

function renamed(xml: string, attributes: readonly string[], names: readonly NodeNames[]): string {
  const inside = (text: string, those: readonly string[]) =>
    text.replace(
      new RegExp(`(\\s(?:${those.join("|")})=")([^"]*)"`, "g"),
      (whole, before: string, name: string) => {
        const found = names.find(({ pacemaker }) => pacemaker === name);
        return found === undefined ? whole : `${before}${found.fleet}"`;
      },
    );
  // In a rule that matches on `#uname`, the node name is in `value`.
  return inside(xml, attributes).replace(/<expression\s[^>]*"#uname"[^>]*>/g, (rule) =>
    inside(rule, ["value"]),
  );
}
