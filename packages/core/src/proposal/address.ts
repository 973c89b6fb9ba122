/** Checks that a service's address is free, and in a subnet of all its machines. */
import {
  addressNextTo,
  cidrText,
  commonSubnets,
  fullAddress,
  type Machine,
  userOf,
} from "../draft/machines.ts";
import { canonicalAddress, formatList, networkOf } from "../fleet/index.ts";
import { whyUnusable } from "../plan/checks/usable-address.ts";
import { type Site, surveyOf } from "./answers.ts";

/** Without its prefix length. Null if the text is no address. */
export const typedAddress = (text: string): string | null =>
  canonicalAddress(text.trim().replace(/\/\d+$/, ""));

export function subnetHint(machines: readonly Machine[]): string {
  const subnets = commonSubnets(machines).map(({ subnet }) => subnet);
  return subnets.length === 0
    ? "The machines share no subnet."
    : `The machines share ${formatList(subnets)}.`;
}

export function addressProblem(site: Site, machines: readonly Machine[], text: string): string | null {
  const address = typedAddress(text);
  if (address === null) return `Enter an IP address. ${subnetHint(machines)}`;
  const far = machines.find((machine) => addressNextTo(machine, address) === undefined);
  if (far) {
    const own = formatList([...new Set(far.addresses.map((each) => cidrText(networkOf(each))))]);
    return `${far.name} is in another subnet than ${address}: it is in ${own}. ${subnetHint(machines)}`;
  }
  const unusable = whyUnusable(fullAddress(address, machines));
  if (unusable !== null) return `${address} is ${unusable}. Choose another one.`;
  const user = userOf(address, site.file, site.machines);
  if (user !== null) return `${address} is already ${user}. Choose a free address.`;
  const [holder] = machines.flatMap(({ name }) => surveyOf(site, name)?.addressHolder ?? []);
  return holder === undefined
    ? null
    : `${address} is taken: the device ${holder} answers for it. Choose a free address.`;
}
