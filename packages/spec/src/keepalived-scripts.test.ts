/** The import of checks and notify scripts that depend on keepalived. */
import { expect, it } from "vitest";
import { hostFile, run } from "./testing/keepalived.ts";

const path = "/etc/keepalived/check.sh";

function importWith(command: string, files: Record<string, string> = {}, more = "") {
  const config = (priority: number): string =>
    `vrrp_script check {\nscript "${command}"\n}\nvrrp_instance WEB {\ninterface eth0\npriority ${priority}\nvirtual_ipaddress { 10.20.0.100/24 }\ntrack_script { check }\n${more}\n}\n`;
  const { fleetFile, warnings } = run([
    hostFile("lb-1=a", config(150), files),
    hostFile("lb-2=b", config(100), files),
  ]);
  return { fleetFile, warnings: warnings.filter((warning) => warning.startsWith("a:")) };
}

it.each([
  ["systemctl stop keepalived", "stops or starts keepalived"],
  ["echo down; /etc/init.d/keepalived stop", "stops or starts keepalived"],
  ["pidof nginx || killall keepalived # give up", "stops or starts keepalived"],
  ["kill $(cat /run/keepalived.pid)", "stops or starts keepalived"],
  ['subprocess.run(["systemctl", "stop", "keepalived.service"])', "stops or starts keepalived"],
  ["UNIT=keepalived", "refers to keepalived"],
  ["ps ax | grep [k]eepalived", "refers to keepalived"],
  ["killall -0 keepalived", "refers to keepalived"],
  ["if ip -4 addr | grep -q 10.20.0.100; then", "seems to test whether this host has the virtual IP"],
  ['ip a | grep "$API_VIP"', "seems to test whether this host has the virtual IP"],
])("warns about a script with %s", (line, text) => {
  expect(importWith(path, { "check.sh": `#!/bin/sh\n\n${line}\n` }).warnings).toEqual([
    expect.stringContaining(`a:2: Line 3 of ${path} ${text}`),
  ]);
});

it.each([
  "ping -c 1 10.20.0.254",
  "# systemctl stop keepalived",
  'logger -t keepalived "nginx is down"',
  "cd /etc/keepalived; date >>/var/log/keepalived.log; test -e /etc/keepalived/ok",
  "ip addr show tun0",
])("runs a script with %s outside the sandbox, without a warning", (line) => {
  expect(importWith(path, { "check.sh": `#!/bin/sh\n${line}\n` })).toEqual({
    fleetFile: expect.stringContaining("sandbox: false"),
    warnings: [],
  });
});

it("follows interpreters and the scripts that a script calls", () => {
  const files = { "check.sh": '. "$(dirname "$0")/lib.sh"', "lib.sh": `${path}\npkill keepalived` };
  expect(importWith(`/bin/bash ${path}`, files).warnings).toEqual([
    expect.stringContaining("Line 2 of /etc/keepalived/lib.sh stops"),
  ]);
});

it("warns about a command line, a notify script, and a script without a copy", () => {
  expect(importWith("/bin/sh -c 'pidof nginx || service keepalived stop'").warnings).toEqual([
    expect.stringContaining("a:2: The command stops"),
  ]);
  expect(
    importWith("/bin/true", { "check.sh": "pkill keepalived" }, `notify_fault ${path}`).warnings,
  ).toEqual([expect.stringContaining("a:9: Line 1 of")]);
  expect(importWith("/opt/check").warnings).toEqual([expect.stringContaining("has not read /opt/check")]);
});

it.each(["/usr/bin/pidof keepalived", "killall -0 keepalived", "systemctl is-active keepalived.service"])(
  "leaves out the check %s",
  (command) => {
    expect(importWith(command)).toEqual({
      fleetFile: expect.not.stringContaining("probe"),
      warnings: [expect.stringMatching(/^a:8: .* looks for keepalived itself/)],
    });
  },
);
