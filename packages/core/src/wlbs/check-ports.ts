/** The source ports of outside checks, just above Linux's ephemeral ports. Hosts don't count these connections as clients. */
export const checkPorts = { first: 61_000, count: 1_024 } as const;
