/** Addresses of servers as people write them, for example https://HOST/PATH. */

export interface ServerAddress<Protocol extends string = string> {
  protocol: Protocol;
  host: string;
  port: number;
  /** With its query. */
  path: string;
}

const form = /^([a-z+]+):\/\/(\[[0-9a-f:.]+\]|[^\s/:@?#]+)(?::(\d{1,5}))?(\/[^\s#]*)?$/i;
const ownMachine = /^(localhost|127\.\d+\.\d+\.\d+|::1)$/;

/** What was typed, or what is wrong with it. `ports`: of the protocols that are known. `form`: what to write instead, a sentence without its full stop. */
export function readServerAddress<Protocol extends string>(
  text: string,
  { ports, form: words }: { ports: Readonly<Record<Protocol, number>>; form: string },
): ServerAddress<Protocol> | string {
  const [, given = "", host = "", written, path = ""] = form.exec(text) ?? [];
  const protocol = (Object.keys(ports) as Protocol[]).find((known) => known === given.toLowerCase());
  if (protocol === undefined) return words;
  const port = Number(written ?? ports[protocol]);
  if (port < 1 || port > 65_535) return `${port} is no port`;
  return { protocol, host: host.toLowerCase().replace(/^\[|\]$/g, ""), port, path };
}

/** What goes there passes no wire. */
export function isOwnMachine({ host }: { host: string }): boolean {
  return ownMachine.test(host);
}
