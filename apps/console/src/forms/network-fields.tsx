/** Fields for addresses and interfaces, based on the machines' inventory. */

import { commonSubnets, type Machine, userOf, withPrefix } from "@bulkhead/core/draft/machines";
import { canonicalAddress, formatList, parseCidr } from "@bulkhead/core/fleet";
import { FormSelect, FormText } from "./fields.tsx";
import { useOpenedDraft } from "./form-page.tsx";
import type { ValidationResult } from "./validators.ts";

interface AddressFieldProps {
  name: string;
  label: string;
  /** The machines that will serve the address. */
  servers: readonly Machine[];
  /** The value that is being edited. */
  current?: string;
  /** A further check of a valid address. */
  validate?: (address: string) => ValidationResult;
}

/** A virtual IP or a group's address. Lists the machines' networks, and refuses an address that is in use. */
export function AddressField({ name, label, servers, current = "", validate }: AddressFieldProps) {
  const { file, machines } = useOpenedDraft();
  const networks = formatList(commonSubnets(servers).map((each) => `${each.subnet} (${each.interface})`));
  const hint = networks === "" ? "" : ` The machines share ${networks}.`;
  const check = (text: string): ValidationResult => {
    const cidr = withPrefix(text, servers);
    if (cidr === null)
      return canonicalAddress(text.trim()) === null
        ? `Enter an IP address.${hint}`
        : `${text.trim()} is not in a network of the machines.${hint}`;
    const user = cidr.address === parseCidr(current)?.address ? null : userOf(cidr.address, file, machines);
    if (user !== null) return `${cidr.address} is already ${user}. Choose a free address.`;
    return validate?.(cidr.address) ?? true;
  };
  return (
    <FormText
      name={name}
      label={label}
      mono
      help={`A free address that clients connect to.${hint}`}
      validate={check}
    />
  );
}

interface InterfaceFieldProps {
  name: string;
  servers: readonly Machine[];
  /** The default if no interface is chosen. */
  automatic: string;
}

/** Offers the interfaces that all of the machines have. */
export function InterfaceField({ name, servers, automatic }: InterfaceFieldProps) {
  const [first = [], ...others] = servers.map(({ addresses }) => addresses.map((own) => own.interface));
  const shared = [...new Set(first)].filter((nic) => others.every((names) => names.includes(nic)));
  return (
    <FormSelect
      name={name}
      label="Interface"
      help={`Automatic uses ${automatic}.`}
      options={[{ value: "", text: "automatic" }, ...shared.map((value) => ({ value, text: value }))]}
    />
  );
}
