/** Judges the answers of a replicated Redis server. Its stock resource agent checks neither its clients' access nor its replica's link. */
import { defineMessages, type Message } from "../../fleet/index.ts";
import type { ReportedFault } from "../live/instances.ts";
import type { InstanceView } from "../live/view.ts";
import { redisAgent } from "../resources/ocf.ts";
import { hasPrimary, isCloned } from "../resources/runs.ts";
import { isServer } from "../resources/types.ts";
import type { MscsPolicy } from "../types.ts";
import { type GroupServer, groupServers } from "./processes.ts";

export interface RedisServer extends GroupServer {
  parameters: Readonly<Record<string, string>>;
  /** Empty if they may belong to another server of the group. */
  addresses: string[];
}

/** Redis's response, or the reason why there is none. */
export type RedisAnswer = { reply: string } | { failure: "refused" | "timeout" | "other" };

const say = defineMessages({
  refused: (address: string) => ({
    cause: `It refuses connections to ${address}.`,
    fix: 'Add "bind * -::*" to redis.conf on both nodes, and restart the resource.',
  }),
  protected: () => ({
    cause: "It refuses clients in protected mode.",
    fix: "Set requirepass and masterauth in redis.conf on both nodes, and restart the resource.",
  }),
  timeout: (address: string) => ({ cause: `It does not answer on ${address}.`, fix: "Check its log." }),
  full: () => ({
    cause: "It refuses writes, because it has reached maxmemory.",
    fix: "Delete keys, or raise maxmemory or change maxmemory-policy on both nodes.",
  }),
  error: (code: string) => ({ cause: `It answers clients with the error ${code}.`, fix: "Check its log." }),
});

export function redisServers(policy: MscsPolicy): RedisServer[] {
  return groupServers(policy).flatMap((server) => {
    const { group, resource } = server;
    if (resource.type !== "ocf" || resource.agent !== redisAgent || !hasPrimary(resource)) return [];
    const isShared = group.resources.some((other) => isServer(other) && !isCloned(other));
    const addresses = group.resources.flatMap((other) => (other.type === "ipAddress" ? [other.address] : []));
    return [{ ...server, parameters: resource.parameters ?? {}, addresses: isShared ? [] : addresses }];
  });
}

/** A field of the reply to INFO. */
export function redisField(info: RedisAnswer, name: string): string | undefined {
  return "reply" in info ? new RegExp(`^${name}:(\\S+)`, "m").exec(info.reply)?.[1] : undefined;
}

export function redisLink(info: RedisAnswer): NonNullable<InstanceView["replication"]> {
  if (redisField(info, "master_link_status") === "up") return "asynchronous";
  return redisField(info, "master_sync_in_progress") === "1" ? "copying" : "disconnected";
}

/** Errors that concern only the check's own login. */
const loginErrors = ["NOAUTH", "NOPERM", "WRONGPASS"];

/** Null unless the answer to PING shows that clients fail. A port with TLS closes the connection, which shows nothing. */
export function redisOutage(ping: RedisAnswer, address: string): Message<ReportedFault> | null {
  if ("failure" in ping) return ping.failure === "other" ? null : say(ping.failure, address);
  const codes = [...ping.reply.matchAll(/^-([A-Z]+)/gm)].map(([, code = ""]) => code);
  const code = codes.find((each) => !loginErrors.includes(each));
  if (code === undefined || /^\+PONG/m.test(ping.reply)) return null;
  return code === "DENIED" ? say("protected") : say("error", code);
}

/** A full server still answers PING. It refuses writes if its policy lets it evict no key. */
export function redisMemoryOutage(info: RedisAnswer): Message<ReportedFault> | null {
  const bytes = (name: string): number => Number(redisField(info, name) ?? 0);
  const limit = bytes("maxmemory");
  const isFull = limit > 0 && bytes("used_memory") - bytes("mem_not_counted_for_evict") > limit;
  return isFull && redisField(info, "maxmemory_policy") === "noeviction" ? say("full") : null;
}
