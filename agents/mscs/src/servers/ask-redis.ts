/** Sends one command to a Redis server on this node. */
import { readFile } from "node:fs/promises";
import type { RedisAnswer, RedisServer } from "@bulkhead/core/mscs";
import { type ExchangeTarget, exchangeText } from "@bulkhead/net";

const timeoutMs = 3_000;

/** Without `target`, it uses the socket that the resource agent uses. Never rejects. */
export async function askRedis(
  { parameters }: RedisServer,
  command: string,
  target?: ExchangeTarget,
): Promise<RedisAnswer> {
  const { config, rundir = "/var/run/redis", socket_name: name = "redis.sock" } = parameters;
  const password = await passwordIn(config ? [config] : ["/etc/redis.conf", "/etc/redis/redis.conf"]);
  const login = password ? `*2\r\n$4\r\nAUTH\r\n$${Buffer.byteLength(password)}\r\n${password}\r\n` : "";
  return exchangeText(target ?? { path: `${rundir}/${name}` }, `${login}${command}\r\nQUIT\r\n`, timeoutMs);
}

/** Reads the first file that exists, as the resource agent does. */
async function passwordIn(files: string[]): Promise<string | undefined> {
  for (const file of files) {
    const text = await readFile(file, "utf8").catch(() => null);
    if (text !== null) return [...text.matchAll(/^[ \t]*requirepass[ \t]+(.*\S)/gm)].at(-1)?.[1];
  }
  return undefined;
}
