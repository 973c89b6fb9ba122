/** The common fence devices as named fields. `packages/pacemaker/src/fence-forms.test.ts` checks them against the agents. */
import { getOwn, isRecord } from "../../fleet/index.ts";
import type { FenceDevice } from "./devices.ts";

export const fenceKinds = ["ipmi", "proxmox", "vmware", "libvirt"] as const;
export type FenceKind = (typeof fenceKinds)[number];

interface FenceField {
  parameter: string;
  title: string;
  /** A flag is optional, and its value is "true" or empty. */
  kind: "shared" | "node" | "password" | "flag";
}

interface FenceForm {
  title: string;
  agent: string;
  fixed: Record<string, string>;
  fields: FenceField[];
}

const field = (kind: FenceField["kind"], parameter: string, title: string): FenceField => ({
  kind,
  parameter,
  title,
});
const password = field("password", "password", "Password");
const insecure = field("flag", "ssl_insecure", "Accept any certificate");

export const fenceForms: Record<FenceKind, FenceForm> = {
  ipmi: {
    title: "IPMI (iDRAC, iLO or another BMC)",
    agent: "fence_ipmilan",
    fixed: { lanplus: "true" },
    fields: [field("node", "ip", "BMC address"), field("shared", "username", "User"), password],
  },
  proxmox: {
    title: "Proxmox",
    agent: "fence_pve",
    fixed: { pve_node_auto: "true", vmtype: "qemu" },
    fields: [
      field("node", "plug", "VM ID"),
      field("shared", "username", "User, such as fence@pve"),
      password,
      field("shared", "ip", "Proxmox address"),
      insecure,
    ],
  },
  vmware: {
    title: "VMware",
    agent: "fence_vmware_rest",
    fixed: { ssl: "true" },
    fields: [
      field("node", "plug", "VM name"),
      field("shared", "username", "User"),
      password,
      field("shared", "ip", "vCenter address"),
      insecure,
    ],
  },
  libvirt: {
    title: "libvirt",
    agent: "fence_virsh",
    fixed: {},
    fields: [
      field("node", "plug", "VM name"),
      field("node", "ip", "Hypervisor address"),
      field("shared", "username", "SSH user"),
      field("shared", "identity_file", "SSH key file on both nodes"),
    ],
  },
};

export interface FencingAnswers {
  kind: FenceKind;
  /** By the `key` of each question. */
  values: Record<string, string>;
}

export interface FenceQuestion extends FenceField {
  key: string;
  node?: string;
}

export function fenceQuestions(kind: FenceKind, nodes: readonly string[]): FenceQuestion[] {
  return fenceForms[kind].fields.flatMap((each): FenceQuestion[] =>
    each.kind === "node"
      ? nodes.map((node, at) => ({
          ...each,
          node,
          key: `${each.parameter}${at + 1}`,
          title: `${each.title} of ${node}`,
        }))
      : [{ ...each, key: each.parameter }],
  );
}

/** `secret` takes the place of the password. */
export function proposedDevice(
  { kind, values }: FencingAnswers,
  nodes: readonly string[],
  secret: string,
): FenceDevice {
  const { agent, fixed } = fenceForms[kind];
  const parametersOf = (node?: string): Record<string, string> =>
    Object.fromEntries(
      fenceQuestions(kind, nodes).flatMap((each) => {
        const value = each.kind === "password" ? secret : getOwn(values, each.key)?.trim();
        return each.node === node && value ? [[each.parameter, value]] : [];
      }),
    );
  return {
    agent,
    parameters: { ...fixed, ...parametersOf() },
    nodes: Object.fromEntries(nodes.map((node) => [node, parametersOf(node)])),
  };
}

/** Other parameters could make an agent run any program, or switch the power. */
export function isProposedDevice(device: unknown): device is FenceDevice {
  if (!isRecord(device) || !isRecord(device["nodes"])) return false;
  const form = Object.values(fenceForms).find(({ agent }) => agent === device["agent"]);
  if (!form) return false;
  const known = [...Object.keys(form.fixed), ...form.fields.map(({ parameter }) => parameter)];
  return [device["parameters"], ...Object.values(device["nodes"])].every(
    (part) =>
      isRecord(part) &&
      Object.entries(part).every(
        ([name, value]) => known.includes(name) && typeof value === "string" && !/\p{Cc}/u.test(value),
      ),
  );
}

export interface FenceTestResult {
  node: string;
  target: string;
  works: boolean;
  text: string;
}

export const fenceTestText = ({ node, target, works, text }: FenceTestResult): string =>
  `${node} ${works ? "can" : "cannot"} check the power of ${target}. ${text}`;
