/** Follows the `uses` links between services. */
import { formatList } from "./text/phrases.ts";

/** Each service that uses others, with their IDs. */
export type ServiceLinks = ReadonlyMap<string, readonly string[]>;

/** The services that use one of `ids`, directly or through others. */
export function usersOf(links: ServiceLinks, ids: readonly string[]): string[] {
  const direct = new Map<string, string[]>();
  for (const [user, uses] of links)
    for (const used of uses) direct.set(used, [...(direct.get(used) ?? []), user]);
  const found = new Set(ids);
  for (const id of found) for (const user of direct.get(id) ?? []) found.add(user);
  return [...found].filter((id) => !ids.includes(id));
}

/** One sentence for each of `ids` that has users. */
export function affectedUsersText(links: ServiceLinks, ids: readonly string[]): string[] {
  return ids.flatMap((id) => {
    const users = usersOf(links, [id]);
    if (users.length === 0) return [];
    return `Clients of ${formatList(users)} are affected too, because ${users.length === 1 ? "it uses" : "they use"} ${id}.`;
  });
}
