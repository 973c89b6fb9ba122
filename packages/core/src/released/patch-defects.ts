/** Through 0.4, a patch run stored a pair node's defects as their sentences, without the final period. */
export const wasStoredAsText = (stored: readonly string[], text: string): boolean =>
  stored.includes(text.slice(0, -1));
