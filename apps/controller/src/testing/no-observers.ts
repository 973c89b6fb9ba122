/** For a `ServiceMonitor` in a test that is not about outside checks. */
export const noObservers = { usePlan: (): void => undefined, evidence: (): undefined => undefined };
