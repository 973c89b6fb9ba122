/** A service's ID, such as `web/http`, is also its name in messages. */
import { formatList } from "./text/phrases.ts";

export function serviceId(cluster: string, name: string): string {
  return `${cluster}/${name}`;
}

/** For example "data/sql and data/queue". */
export function serviceList(cluster: string, names: readonly string[]): string {
  return formatList(names.map((name) => serviceId(cluster, name)));
}
