/** The differential test's VRRP configurations. */
import { block, check, instance, notify, track } from "./config-text.ts";
import type { Case, Step } from "./types.ts";

/** Hosts that differ only in their priority. */
const hosts = (priorities: number[], lines = "", definitions = ""): Case["files"] =>
  Object.fromEntries(
    priorities.map((priority, at) => [
      "abc".charAt(at),
      definitions + instance(`priority ${priority}; ${lines}`),
    ]),
  );

const peers = (own: number, other: number): string =>
  `unicast_src_ip 10.20.0.${own}; ${block("unicast_peer", `10.20.0.${other}`)}`;

const second = { id: 2, address: "10.20.0.101/24" };
const allHooks = notify("master", "backup", "fault");
const tracksApp = track("app");
const bootsInOrder: Step[] = [
  ["a boots", "a"],
  ["b boots", "a"],
];
const boots: Step = [["a boots", "b boots"], "a"];

const dualStack = (priority: number): string =>
  check("app") +
  block("vrrp_sync_group BOTH", block("group", "VI_1; VI_2"), tracksApp, "notify /run/hook") +
  instance(`priority ${priority}`) +
  instance(`priority ${priority}`, { id: 2, address: "fd20::100/64" });

const priorities: Case[] = [
  {
    name: "priorities: a master and a backup with notify scripts",
    isQuick: true,
    files: hosts([150, 100], `${tracksApp}${allHooks}`, check("app")),
    steps: [
      ...bootsInOrder,
      ["a fails app", "b"],
      ["a passes app", "a"],
      ["a loses eth0", "b"],
      ["a regains eth0", "a"],
    ],
  },
  {
    name: "priorities: three hosts, whose checks all fail",
    files: hosts([120, 80, 100], tracksApp, check("app")),
    steps: [
      [["a boots", "b boots", "c boots"], "a"],
      ["a dies", "c"],
      ["c fails app", "b"],
      ["b fails app", "none"],
      ["c passes app", "c"],
      ["a boots", "a"],
    ],
  },
  {
    name: "priorities: two addresses with opposite masters",
    vips: ["10.20.0.100", "10.20.0.101"],
    files: {
      a:
        check("app") + instance(`state MASTER; priority 110; ${tracksApp}`) + instance("priority 90", second),
      b:
        check("app") + instance(`priority 90; ${tracksApp}`) + instance("state MASTER; priority 110", second),
    },
    steps: [
      [["a boots", "b boots"], "a b"],
      ["a fails app", "b b"],
      ["b dies", "none a"],
      [["a passes app", "b boots"], "a b"],
      ["a loses eth0", "b b"],
      ["a regains eth0", "a b"],
    ],
  },
  {
    name: "priorities: IPv4 and IPv6 in a sync group",
    vips: ["10.20.0.100", "fd20::100"],
    files: { a: dualStack(140), b: dualStack(70) },
    steps: [
      ["a boots", "a a"],
      ["b boots", "a a"],
      ["a fails app", "b b"],
      ["a passes app", "a a"],
      ["a dies", "b b"],
      ["a boots", "a a"],
    ],
  },
  {
    name: "priorities: equal",
    files: hosts([100, 100], tracksApp, check("app")),
    steps: [
      ...bootsInOrder,
      ["a fails app", "b"],
      ["a passes app", "b"],
      ["b loses eth0", "a"],
      ["b regains eth0", "a"],
      ["a dies", "b"],
      ["a boots", "b"],
    ],
  },
  {
    name: "priorities: equal for two of three hosts",
    files: hosts([100, 100, 50]),
    steps: [
      ["c boots", "c"],
      ["a boots", "a", { serves: "c", warning: ["priority", "one failback setting"] }],
      ["c dies", "a"],
      ["b boots", "a"],
    ],
  },
  {
    name: "priorities: state MASTER without a priority",
    files: { a: instance("state MASTER"), b: instance("priority 200") },
    steps: [boots, ["a dies", "b"], ["a boots", "a"]],
  },
  {
    name: "priorities: a host without the second instance",
    vips: ["10.20.0.100", "10.20.0.101"],
    files: {
      a: instance("priority 150") + instance("priority 150", second),
      b: instance("priority 100") + instance("priority 100", second),
      c: instance("priority 50"),
    },
    steps: [
      [["a boots", "b boots", "c boots"], "a a"],
      ["a dies", "b b"],
      ["b dies", "c none", { serves: "c c", warning: ["VI_2", "can now serve"] }],
    ],
  },
  {
    name: "priorities: a check that stops keepalived",
    files: hosts([150, 100], tracksApp, block("vrrp_script app", 'script "/run/check-or-stop app"; fall 2')),
    steps: [boots, ["a fails app", "b", { serves: "a", warning: ["check-or-stop", "stops keepalived"] }]],
  },
  {
    name: "priorities: a check on only one host",
    files: { a: check("app") + instance(`priority 150; ${tracksApp}`), b: instance("priority 100") },
    steps: [
      boots,
      ["a fails app", "b"],
      ["b fails app", "b", { serves: "none", warning: ["app", "Only some hosts"] }],
    ],
  },
];

const weights: Case[] = [
  {
    name: "weights: a process check with notify scripts",
    files: hosts(
      [101, 100],
      `${track("worker")}${allHooks}`,
      block("vrrp_script worker", 'script "killall -0 worker"; weight 2'),
    ),
    steps: [
      ...bootsInOrder,
      ["a stops worker", "b"],
      ["b stops worker", "a"],
      ["b starts worker", "b"],
      ["a starts worker", "a"],
    ],
  },
  {
    name: "weights: too small to move the address",
    files: hosts([120, 100], tracksApp, check("app", "weight -20")),
    steps: [
      ...bootsInOrder,
      ["a fails app", "a", { serves: "b", warning: ["app", "does not fall below"] }],
      ["a passes app", "a"],
      ["a dies", "b"],
      ["a boots", "a"],
    ],
  },
  {
    name: "weights: cut off at priority 254",
    files: hosts([254, 250], tracksApp, check("app", "weight 20")),
    steps: [...bootsInOrder, ["a fails app", "a", { serves: "b", warning: ["app", "does not fall below"] }]],
  },
  {
    name: "weights: ignored at priority 255",
    files: hosts([255, 250], `nopreempt; ${tracksApp}`, check("app", "weight -50")),
    steps: [
      ...bootsInOrder,
      ["a fails app", "a", { serves: "b", warning: ["app", "priority 255"] }],
      ["a dies", "b"],
      ["a boots", "a"],
    ],
  },
  {
    name: "weights: two checks that add up",
    files: hosts([105, 100], track("app", "disk"), check("app", "weight 30") + check("disk", "weight 10")),
    steps: [
      boots,
      ["a fails app", "b"],
      ["b fails disk", "b", { serves: "a", warning: ["app", "fail different checks"] }],
      ["a passes app", "a"],
    ],
  },
  {
    name: "weights: beside a check without a weight",
    files: hosts([105, 100], track("app", "disk"), check("app") + check("disk", "weight -10")),
    steps: [
      boots,
      ["a fails disk", "b"],
      ["a fails app", "b"],
      ["b fails app", "none", { serves: "a", warning: ["app", "can now serve while this check fails"] }],
      ["b passes app", "b"],
    ],
  },
  {
    name: "weights: different on each host",
    files: {
      a: check("app") + instance(`priority 90; ${track("app weight 40")}`),
      b: check("app") + instance(`priority 100; ${track("app weight 5")}`),
    },
    steps: [
      [["a boots", "b boots"], "a", { serves: "b", warning: ["app", "set priorities"] }],
      ["a fails app", "b"],
    ],
  },
  {
    name: "weights: with equal priorities",
    files: hosts([100, 100], tracksApp, check("app", "weight 50")),
    steps: [
      ...bootsInOrder,
      ["a fails app", "b"],
      ["b fails app", "b"],
      ["a passes app", "a"],
      ["b passes app", "a"],
    ],
  },
  {
    name: "weights: a tracked interface",
    files: hosts([110, 100], block("track_interface", "eth1 weight -30")),
    steps: [
      boots,
      ["a loses eth1", "b"],
      ["b loses eth1", "a"],
      ["b regains eth1", "b"],
      ["a regains eth1", "a"],
    ],
  },
];

const preemption: Case[] = [
  {
    name: "preemption: nopreempt over unicast",
    isQuick: true,
    files: {
      a: instance(`priority 150; nopreempt; ${peers(1, 2)}${allHooks}`),
      b: instance(`priority 100; nopreempt; ${peers(2, 1)}${allHooks}`),
    },
    steps: [
      ...bootsInOrder,
      ["a dies", "b"],
      ["a boots", "b"],
      ["b loses eth0", "a"],
      ["b regains eth0", "a"],
    ],
  },
  {
    name: "preemption: nopreempt after a failed check and a lost link",
    files: hosts([150, 100], `nopreempt; ${tracksApp}`, check("app")),
    steps: [
      ...bootsInOrder,
      ["a loses eth0", "b"],
      ["a regains eth0", "b"],
      ["b fails app", "a"],
      ["b passes app", "a"],
      ["a fails app", "b"],
      ["a passes app", "b"],
    ],
  },
  {
    name: "preemption: nopreempt and a lost link, with the default heartbeat",
    hasDefaultHeartbeat: true,
    files: hosts([150, 100], `nopreempt; ${allHooks}`),
    steps: [...bootsInOrder, ["a loses eth0", "b"], ["a regains eth0", "b"]],
  },
  {
    name: "preemption: nopreempt with a weight",
    files: hosts([110, 100], `nopreempt; ${tracksApp}`, check("app", "weight -50")),
    steps: [
      ...bootsInOrder,
      ["a fails app", "a", { serves: "b", warning: ["app", "nopreempt"] }],
      ["a dies", "b"],
    ],
  },
  {
    name: "preemption: nopreempt with state MASTER",
    files: { a: instance("state MASTER; priority 150; nopreempt"), b: instance("priority 100; nopreempt") },
    steps: [boots, ["a dies", "b"], ["a boots", "a"], ["a loses eth0", "b"], ["a regains eth0", "a"]],
  },
  {
    name: "preemption: nopreempt on the second of three hosts",
    files: { ...hosts([150, 100, 50]), b: instance("priority 100; nopreempt") },
    steps: [
      ["c boots", "c"],
      ["b boots", "c", { serves: "b", warning: ["nopreempt", "one failback setting"] }],
      ["a boots", "a"],
    ],
  },
];

const delays: Case[] = [
  {
    name: "delays: preempt_delay",
    files: hosts([150, 100], `preempt_delay 12; ${tracksApp}`, check("app")),
    steps: [
      ...bootsInOrder,
      ["a dies", "b"],
      ["a boots", "a"],
      ["a loses eth0", "b"],
      ["a regains eth0", "a"],
      ["a fails app", "b"],
      ["a passes app", "a", { when: "sooner", warning: ["preempt_delay", "raise the probe's rise"] }],
    ],
  },
  {
    name: "delays: preempt_delay ends when the other host dies",
    files: hosts([150, 100], "preempt_delay 600"),
    steps: [...bootsInOrder, ["a dies", "b"], ["a boots", "b"], ["b dies", "a"]],
  },
  {
    name: "delays: preempt_delay only on the backup",
    files: { a: instance("state MASTER; priority 150"), b: instance("priority 100; preempt_delay 600") },
    steps: [boots, ["a dies", "b"], ["a boots", "a"]],
  },
  {
    name: "delays: preempt_delay for one of two addresses",
    vips: ["10.20.0.100", "10.20.0.101"],
    files: {
      a: instance("priority 150; preempt_delay 600") + instance("priority 150", second),
      b: instance("priority 100") + instance("priority 100", second),
    },
    steps: [
      ["a boots", "a a"],
      ["b boots", "a a"],
      ["a dies", "b b"],
      ["a boots", "b a", { serves: "b b", warning: ["VI_2", "one delay"] }],
    ],
  },
  {
    name: "delays: rise and fall",
    files: hosts([150, 100], tracksApp, check("app", "fall 9; rise 20")),
    steps: [
      boots,
      ["a fails app", "b"],
      ["a passes app", "a", { when: "sooner", warning: ["rise 20", "limit"] }],
    ],
  },
  {
    name: "delays: a check that takes longer than its interval",
    files: hosts(
      [150, 100],
      tracksApp,
      block("vrrp_script app", 'script "/run/check app 1.5"; interval 1; timeout 5'),
    ),
    steps: [
      [
        ["a boots", "b boots"],
        "a",
        { serves: "none", warning: ["timeout 5", "raise periodMs and timeoutMs"] },
      ],
    ],
  },
  {
    name: "delays: slow advertisements",
    files: hosts([150, 100], "advert_int 6"),
    steps: [
      [["a boots", "b boots"], "a", { when: "sooner", warning: ["advert_int", "heartbeat"] }],
      ["a dies", "b", { when: "sooner", warning: ["advert_int", "heartbeat"] }],
    ],
  },
  {
    name: "delays: vrrp_startup_delay",
    files: hosts([150, 100], "", block("global_defs", "vrrp_startup_delay 15")),
    steps: [
      [["a boots", "b boots"], "a", { when: "sooner", warning: ["vrrp_startup_delay", "failbackDelayS"] }],
    ],
  },
];

export const vrrpCases: Case[] = [...priorities, ...weights, ...preemption, ...delays];
