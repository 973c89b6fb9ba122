/** The differential test's configurations with virtual servers. */
import { block, instance } from "./config-text.ts";
import { addressOf, type Case, type Event, type Name, vip } from "./types.ts";

const httpCheck = (url = "path /health", lines = "delay_before_retry 1"): string =>
  block("HTTP_GET", block("url", url), "connect_port 8080; connect_timeout 1", lines);

const real = (name: Name, lines = "", checker = httpCheck()): string =>
  block(`real_server ${addressOf(name)} 80`, lines, checker);

const virtual = (...lines: string[]): string =>
  block(`virtual_server ${vip} 80`, "lb_kind DR; protocol TCP; delay_loop 1", ...lines);

const director = (...lines: string[]): Case["files"] => ({ x: instance("state MASTER") + virtual(...lines) });

const boots: Event[] = ["a boots", "b boots", "x boots"];
const weighted = virtual("lb_algo wrr", real("a", "weight 7"), real("b", "weight 3"));
const patient = httpCheck("path /health", "retry 3; delay_before_retry 3");
/** The digest is the MD5 of "ok". */
const byDigest = httpCheck("path /page; digest 444bcb3a3fcf8389296c49467f27e1d6");
const ownServer = (name: Name, priority: number, lines = ""): string =>
  instance(`priority ${priority}`) + virtual("lb_algo rr", real(name, lines, patient));

export const lvsCases: Case[] = [
  {
    name: "virtual servers: weights behind two directors",
    files: { x: instance("priority 150") + weighted, y: instance("priority 100") + weighted },
    steps: [
      [[...boots, "y boots"], "a+b"],
      ["a fails app", "b"],
      ["a passes app", "a+b"],
      ["x dies", "a+b"],
      ["b loses eth0", "a"],
      ["b regains eth0", "a+b"],
      ["a dies", "b"],
      ["a boots", "a+b"],
    ],
  },
  {
    name: "virtual servers: persistence",
    files: director("lb_algo rr; persistence_timeout 600", real("a"), real("b")),
    steps: [
      [boots, "a+b"],
      ["a fails app", "b"],
      ["a passes app", "b"],
      ["b dies", "a"],
    ],
  },
  {
    name: "virtual servers: round robin ignores weights except 0",
    files: director("lb_algo rr", real("a", "weight 9"), real("b", "weight 1"), real("c", "weight 0")),
    steps: [
      [["c boots", ...boots], "a+b"],
      [["a fails app", "b fails app"], "none"],
    ],
  },
  {
    name: "virtual servers: UDP by source address",
    isUdp: true,
    files: director("lb_algo sh; protocol UDP; ops", real("a"), real("b")),
    steps: [
      [boots, "a+b"],
      ["b fails app", "a"],
      ["b passes app", "a+b"],
    ],
  },
  {
    name: "virtual servers: failover by weight",
    files: director("lb_algo fo", real("a", "weight 1"), real("b", "weight 5"), real("c", "weight 0")),
    steps: [
      [["c boots", ...boots], "b"],
      ["b fails app", "a"],
      ["a dies", "none", { serves: "c", warning: ["virtual_server", "can now serve"] }],
      ["b passes app", "b"],
    ],
  },
  {
    name: "virtual servers: a quorum and a sorry server",
    files: director("lb_algo wlc; quorum 2; sorry_server 10.20.0.3 80", real("a"), real("b")),
    steps: [
      [["c boots", ...boots], "a+b"],
      ["a fails app", "c", { serves: "b", warning: ["quorum", "last healthy host"] }],
      ["b fails app", "c", { serves: "none", warning: ["sorry_server", "whenAllFail"] }],
    ],
  },
  {
    name: "virtual servers: retries and notify_down",
    files: director("lb_algo rr", real("a", 'notify_down "/run/hook down"', patient), real("b", "", patient)),
    steps: [
      [boots, "a+b"],
      ["a fails app", "b", { hooks: "", warning: ["notify_down", "add a hook"] }],
      ["a passes app", "a+b"],
    ],
  },
  {
    name: "virtual servers: no checks",
    files: director("lb_algo rr", real("a", "", ""), real("b", "", "")),
    steps: [
      [boots, "a+b"],
      ["a dies", "b+none", { serves: "b", warning: ["real_server", "has no check"] }],
    ],
  },
  {
    name: "virtual servers: a digest",
    files: director("lb_algo rr", real("a", "", byDigest), real("b", "", byDigest)),
    steps: [
      [boots, "a+b"],
      ["a fails app", "b", { serves: "a+b", warning: ["digest", "contains"] }],
    ],
  },
  {
    name: "virtual servers: each host checks itself and stops keepalived",
    files: {
      a: ownServer("a", 150, "notify_down /run/stop-keepalived"),
      b: ownServer("b", 100, "notify_down /run/stop-keepalived"),
    },
    steps: [
      [["a boots", "b boots"], "a"],
      ["a fails app", "b"],
      ["a passes app", "b", { serves: "a", warning: ["notify_down", "failback: false"] }],
    ],
  },
  {
    name: "virtual servers: each host only checks itself",
    files: { a: ownServer("a", 150), b: ownServer("b", 100) },
    steps: [
      [["a boots", "b boots"], "a"],
      ["a fails app", "none", { serves: "b", warning: ["real_server", "now moves"] }],
      ["a passes app", "a"],
    ],
  },
];
