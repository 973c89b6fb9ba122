/**
 * Signing secrets of webhooks. Standard Webhooks writes a key as `whsec_` and base64, and its libraries decode base64 even without that
 * prefix. A setting can list several secrets, and each adds a signature.
 */
export const secretsPattern = /^\S{16,}(\s+\S{16,})*$/;
const prefix = "whsec_";
const base64 = /^(?:[A-Za-z\d+/]{4})*(?:[A-Za-z\d+/]{2}(?:==)?|[A-Za-z\d+/]{3}=?)?$/;

const listed = (setting: string): string[] =>
  secretsPattern.test(setting) ? setting.split(/\s+/) : [setting];
const isStandard = (secret: string): boolean =>
  secret.startsWith(prefix) && base64.test(secret.slice(prefix.length));

/** A secret without the prefix is the key itself. */
export function signingKeys(setting: string): { text: string; encoding: "base64" | "utf8" }[] {
  return listed(setting).map((secret) =>
    secret.startsWith(prefix)
      ? { text: secret.slice(prefix.length), encoding: "base64" }
      : { text: secret, encoding: "utf8" },
  );
}

/**
 * The setting to store. Base64 without the prefix is ambiguous, so it signs both ways: as text and decoded. An unchanged setting stays as
 * it is, because its receiver may expect a single signature.
 */
export function storedSigningSecret(setting: string, before: string | undefined): string {
  if (setting === before) return setting;
  const forms = listed(setting).flatMap((secret) =>
    base64.test(secret) ? [secret, prefix + secret] : [secret],
  );
  return [...new Set(forms)].join(" ");
}

/** Null if the libraries can verify the requests, or if those are not signed. */
export function signingSecretWarning(setting: string | undefined): string | null {
  if (setting === undefined || listed(setting).some(isStandard)) return null;
  return `Standard Webhooks libraries can't verify these requests: the signing secret is not ${prefix} followed by base64. To create one: echo "${prefix}$(openssl rand -base64 32)"`;
}
