/** The source ports of outside checks, just above Linux's ephemeral ports. Hosts don't take them for evidence of real clients. */
export const checkPorts = { first: 61_000, count: 1_024 } as const;
