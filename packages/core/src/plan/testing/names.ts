/** Valid names that mean something to JavaScript, YAML or a library, and a fleet that has every kind of name. */

export const inheritedNames: readonly string[] = Object.getOwnPropertyNames(Object.prototype).filter(
  (name) => !name.startsWith("_"),
);

export const awkwardNames: readonly string[] = [
  ...inheritedNames,
  ..."prototype toJSON then length undefined null true no NaN Infinity json name type".split(" "),
];

export interface FleetNames {
  /** Two hosts, the pair's nodes and the witness. Their addresses are 10.77.0.1 to 10.77.0.5. */
  nodes: readonly string[];
  /** The cluster and the pair. */
  clusters: readonly string[];
  /** Two names, for the rules, groups, resources, parameters, network, secret and interface. */
  parts: readonly string[];
}

/** Its maps leave out some names, because only a missing key finds an inherited value. */
export function fleetFileWith({ nodes, clusters, parts }: FleetNames): string {
  const quoted = (names: readonly string[]): string[] => names.map((name) => JSON.stringify(name));
  const [host1, host2, node1, node2, witness] = quoted(nodes);
  const [cluster, pair] = quoted(clusters);
  const [first, second] = quoted(parts);
  return `version: 1
wlbs:
  ${cluster}:
    vips: [10.77.0.100/24]
    hosts:
      ${host1}: { id: 1, dedicatedIp: 10.77.0.1/24 }
      ${host2}: { id: 2, dedicatedIp: 10.77.0.2/24 }
    rules:
      ${first}: { ports: 80, protocol: tcp, weights: { ${host2}: 30 }, uses: ["${clusters[1]}/${parts[0]}"] }
      ${second}: { ports: 81, protocol: tcp, mode: single, priorities: { ${host1}: 2, ${host2}: 1 } }
mscs:
  ${pair}:
    nodes: [${node1}, ${node2}]
    witness: ${witness}
    networks: { ${first}: { subnet: 10.77.0.0/24, role: both } }
    fencing: { agent: fence_test, parameters: { ${first}: "\${secret:${parts[0]}}" }, nodes: { ${node2}: { ${second}: b } } }
    groups:
      ${first}:
        preferredOwners: [${node1}]
        resources:
          ${first}: { type: ipAddress, address: 10.77.0.50/24 }
          ${second}: { type: ocf, agent: "ocf:heartbeat:Dummy", parameters: { ${first}: a }, dependsOn: [${first}] }
      ${second}:
        dependsOn: [${first}]
        resources:
          ${first}: { type: ipAddress, address: 10.77.0.51/24 }
`;
}
