/** Controls the fake agents of the test part `forms`. */
import { once } from "node:events";
import { get } from "node:http";
import { join } from "node:path";
import { data } from "../src/system.ts";

/** Replaces the previous fault with one from the controller's `testing/fake-faults.ts`. "none" makes the fleet healthy. */
export async function reportFault(fault: string): Promise<void> {
  await once(get({ socketPath: join(data, "fake-fleet.sock"), path: `/${fault}`, agent: false }), "close");
}
