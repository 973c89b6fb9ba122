/** A new password or second factor replaces the session. What still runs on the former one is then refused, though nobody has signed out. */
let underWay: Promise<unknown> = Promise.resolve();

export function mayChangeSession(request: Promise<Response>): Promise<Response> {
  underWay = request.catch(() => {});
  return request;
}

/** Asks with the newest cookie. */
export async function isSignedOut(): Promise<boolean> {
  await underWay;
  return (await fetch("/trpc/session.me").catch(() => null))?.status === 401;
}
