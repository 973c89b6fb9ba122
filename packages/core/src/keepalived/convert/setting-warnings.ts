/** Warnings for settings that are not imported, and that decide who serves, when, or which scripts run. */
import type { Statement } from "../parser/statements.ts";

export function settingWarning({ keyword, values }: Statement, parent: Statement | undefined): string | null {
  const above = (usual: number, text: string) => (Number(values[0]) > usual ? text : null);
  switch (keyword) {
    case "advert_int":
    case "down_timer_adverts":
    case "vrrp_down_timer_adverts":
      return above(
        keyword === "advert_int" ? 1 : 3,
        "A silent host now loses its clients after 2 s. If it should keep them through longer interruptions, set heartbeat.",
      );
    case "vrrp_startup_delay":
    case "vrrp_delay_after_boot":
      return above(
        0,
        "A host now serves as soon as it starts. To make it wait while another host serves, set failbackDelayS.",
      );
    case "vrrp_strict":
      return "Strict mode no longer blocks packets for the virtual IP or turns off preempt_delay. To block ports, add a rule with mode: disabled.";
    case "no_accept":
      return "Hosts now accept packets for the virtual IP. To block ports, add a rule with mode: disabled.";
    case "sorry_server":
      return "If all hosts fail their probe, clients now get no response. To show an error page, serve it on the hosts and set whenAllFail: serve.";
    case "quorum":
      return parent?.keyword === "virtual_server"
        ? above(
            1,
            "Clients are now served down to the last healthy host. If it cannot carry them all, limit connections in the service.",
          )
        : null;
    case "uthreshold":
      return above(
        0,
        "A host now gets its share however many connections it has. Set the limit in the service.",
      );
    case "notify_up":
    case "notify_down":
    case "quorum_up":
    case "quorum_down":
      return "This script no longer runs. To run it on a host that starts serving or fails its probe, add a hook.";
    default:
      return null;
  }
}
