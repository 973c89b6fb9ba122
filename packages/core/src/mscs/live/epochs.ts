/** CIB epochs: `admin_epoch.epoch.num_updates`. The last part counts only status changes, such as monitor results. */

/** Negative if `a` is older. An unknown epoch is the oldest. */
export function compareEpochs(a: string | null, b: string | null): number {
  const [left = [], right = []] = [a, b].map((epoch) => (epoch ?? "0.0.0").split(".").map(Number));
  return left.map((part, index) => part - (right[index] ?? 0)).find(Boolean) ?? 0;
}

export function isSameConfigurationEpoch(a: string, b: string): boolean {
  const configuration = (epoch: string) => epoch.split(".").slice(0, 2).join(".");
  return configuration(a) === configuration(b);
}
