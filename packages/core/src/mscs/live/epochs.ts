/** CIB epochs: `admin_epoch.epoch.num_updates`. The last part counts only status changes, such as monitor results. */

/** Negative if `a` is older. An unknown epoch is the oldest. */
export function compareEpochs(a: string | null, b: string | null): number {
  const [left = [], right = []] = [a, b].map((epoch) => (epoch ?? "0.0.0").split(".").map(Number));
  return left.map((part, index) => part - (right[index] ?? 0)).find(Boolean) ?? 0;
}

/** Like `compareEpochs`, but ignores status changes. */
export function compareConfigurationEpochs(a: string | null, b: string | null): number {
  const configuration = (epoch: string | null) => (epoch ?? "0.0").split(".").slice(0, 2).join(".");
  return compareEpochs(configuration(a), configuration(b));
}

export function isSameConfigurationEpoch(a: string, b: string): boolean {
  return compareConfigurationEpochs(a, b) === 0;
}
