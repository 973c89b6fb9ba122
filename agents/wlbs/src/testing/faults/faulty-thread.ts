/**
 * The real driver thread, with a skewed wall clock (`{ skewMs }`) or running out of memory (`"fill"`). Only `Date` is skewed,
 * because the monotonic clock never jumps on a real machine.
 */
import "../compile-cache.ts";
import "../../driver/thread-program.ts";

const wallMs = Date.now.bind(Date);
const channel = new BroadcastChannel("strain");

function skew(ms: number): void {
  Date.now = () => wallMs() + ms;
}

/** Allocates until the heap limit terminates the thread. */
function fill(): never {
  for (const allocations: unknown[] = []; ;)
    allocations.push(Array.from({ length: 10_000 }, (_, index) => ({ index })));
}

skew(Number(process.env["WLBS_HARD_SKEW_MS"] ?? 0));
channel.onmessage = (event) => {
  const { data } = event as { data: unknown };
  if (data === "fill") fill();
  skew((data as { skewMs: number }).skewMs);
};
