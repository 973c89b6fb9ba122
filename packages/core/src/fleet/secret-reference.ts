/** How a fleet file or a policy refers to a named secret. */

/** `target` is a name or an ID. */
export const secretReference = (target: string): string => `\${secret:${target}}`;
