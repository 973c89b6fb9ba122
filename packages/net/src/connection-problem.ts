/** What went wrong on the way to a controller, in words for people. */

/** A certificate is judged by this machine's clock, so a wrong clock looks like a wrong certificate. */
const clockCodes: readonly unknown[] = ["CERT_NOT_YET_VALID", "CERT_HAS_EXPIRED"];

export function wayProblem(error: NodeJS.ErrnoException): string {
  const { code } = error;
  // Where a name has several addresses, the error of all of them has no message.
  const said = error.message || (code ?? error.name);
  if (!clockCodes.includes(code)) return said;
  const now = new Date().toISOString().slice(0, 16).replace("T", " ");
  return `${said}; this machine's clock says ${now} UTC: if that is wrong, set the clock`;
}
