/** Problems that describe the state of a service. See docs/reference/services.md. */
import type { CodeEntries } from "./entry.ts";

export const serviceCodes = {
  "service-down": {
    title: "A service is down",
    severity: "error",
    impact: "All new connections to the port rule or group fail, or no host runs the worker.",
    causes:
      "No host passes the health check or listens on the port, no host takes clients, or a group's node has failed.",
    fix: "The message names the cause. `bulkhead status` shows all services.",
  },
  "service-degraded": {
    title: "A service fails for some clients",
    severity: "error",
    impact: "The clients of some hosts cannot connect, or part of a group is not running.",
    causes: "The server has stopped on a host, and the rule has no probe that would move its clients.",
    fix: "Start the server on that host, or drain the host. Add a probe to the rule.",
  },
  "service-at-risk": {
    title: "A service has lost redundancy",
    severity: "warn",
    impact: "None now. All clients are served.",
    causes:
      "A host without clients has no server or cannot join the cluster, a group's new resource has failed, or a worker has failed on a host.",
    fix: "Repair the host or resource that the message names.",
    incident: "delayed",
  },
  "service-never-up": {
    title: "A new service has not worked yet",
    severity: "warn",
    impact: "Clients cannot use the service. It has served none since it was deployed.",
    causes: "The port rule or group was deployed before its server was installed, or it is misconfigured.",
    fix: "Install and start the server, or correct the fleet file.",
    incident: "never",
  },
  "service-unknown": {
    title: "The state of a port rule or worker is unknown",
    severity: "error",
    impact: "Unknown. No host is known to serve the rule, but hosts keep serving without the controller.",
    causes: "For 15 s, the hosts that take its clients have been down or unable to reach the controller.",
    fix: "Check the hosts' power and network, then run `systemctl status bulkhead-agent` on them.",
  },
  "service-unchecked": {
    title: "Nothing checks a port rule",
    severity: "note",
    impact: "Unknown. An outage would go unnoticed.",
    causes: "The rule has no probe, and its port is forwarded.",
    fix: "Add a probe to the rule, or update the agents.",
  },
  "service-dependency": {
    title: "A service fails because of one that it uses",
    severity: "note",
    impact: "Its clients fail. The problem of the used service alerts, and names this one.",
    causes: "A service in its `uses` is down, degraded or off.",
    fix: "Repair the service that the message names.",
  },
  "service-unconfirmed": {
    title: "The only observer of a service cannot reach it",
    severity: "warn",
    impact: "Unknown. Either the service or the observer's network has failed.",
    causes: "An outside check that used to pass fails, and no other observer checks the same path.",
    fix: "Try the service as a client. Name a second node in `outsideCheck.observers`.",
    incident: "never",
  },
  "certificate-expiring": {
    title: "A server's certificate expires soon",
    severity: "warn",
    impact: "None yet. Once it has expired, clients that verify it fail.",
    causes: "An HTTPS probe or outside check got a certificate that is valid for at most 21 more days.",
    fix: "Renew the certificate on the nodes that the message names, and reload the server.",
  },
  "certificate-differs": {
    title: "A host's certificate differs from the others'",
    severity: "warn",
    impact: "Clients of that host can get a certificate error, now or when the certificate expires.",
    causes:
      "The host still has a self-signed placeholder, missed a renewal or a reload, uses another CA, sends an incomplete chain, or lacks a name.",
    fix: "Replace the certificate on the hosts that the message names, and reload the server. See [what is compared](services.md#compare-certificates).",
    incident: "delayed",
  },
  "service-off": {
    title: "A port rule or worker is off",
    severity: "note",
    impact: "All new connections to the rule's ports fail, or no host runs the worker.",
    causes: "An admin disabled the rule or worker, or stopped or drained every host.",
    fix: "Run `bulkhead wlbs enable CLUSTER PORT` or `bulkhead wlbs start CLUSTER`.",
  },
  "worker-duplicated": {
    title: "A worker runs on several hosts",
    severity: "error",
    impact: "Work may be done twice.",
    causes: "The hosts don't hear each other, so each part of the cluster runs the worker.",
    fix: "Repair the network between the hosts. Until then, run `bulkhead wlbs disable CLUSTER:HOST WORKER` for all but one of them.",
  },
} satisfies CodeEntries;
