/** Parses CLUSTER[:HOST] arguments. */
import { Failure } from "../../failure.ts";

export interface HostSelector {
  cluster: string;
  /** Null selects all hosts in the cluster. */
  host: string | null;
}

/** `text` has been resolved, so it is in another form only if no cluster or host has that name. */
export function parseHostSelector(text: string): HostSelector {
  const [cluster = "", host, ...more] = text.split(/[:/]/);
  if (cluster === "" || host === "" || more.length > 0)
    throw new Failure(
      `${text} is not a cluster or host. Expected CLUSTER or CLUSTER:HOST, such as web or web:web-2.`,
      { exitCode: 2 },
    );
  return { cluster, host: host ?? null };
}
