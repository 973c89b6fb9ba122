/** A timer's settings and runs, in the words of systemd. */
import { expect, test } from "vitest";
import { nextElapse, ranMsAgo, timerSettings } from "./timer-facts.ts";
import { parseShow } from "./unit-facts.ts";

const [timer = {}] = parseShow(`TimersMonotonic={ OnUnitInactiveUSec=1d 2h 1.500000s ; next_elapse=0 }
TimersMonotonic={ OnUnitActiveUSec=1w ; next_elapse=0 }
TimersMonotonic={ OnBootUSec=15min ; next_elapse=15min }
TimersCalendar={ OnCalendar=Mon *-*-* 06:00:00 ; next_elapse=(null) }
Persistent=yes
ActiveState=active
`);

test("reads every trigger", () => {
  expect(timerSettings(timer)).toEqual({
    isPersistent: true,
    calendars: ["Mon *-*-* 06:00:00"],
    afterBootMs: 900_000,
    afterStartMs: null,
    intervalMs: 93_601_500,
  });
});

test("counts from the end of a run only for OnUnitInactiveSec", () => {
  const service = { InactiveExitTimestampMonotonic: "1000000", InactiveEnterTimestampMonotonic: "3000000" };
  expect([ranMsAgo(timer, service, 5_000), ranMsAgo({}, service, 5_000), ranMsAgo({}, {}, 5_000)]).toEqual([
    2_000,
    4_000,
    null,
  ]);
});

test("finds the next time of a calendar in any time zone", () => {
  const local =
    "    Next elapse: Sat 2027-01-09 00:00:00 CET\n       (in UTC): Fri 2027-01-08 23:00:00 UTC\n";
  expect(nextElapse(`${local}\n    Next elapse: Mon 2027-01-11 06:00:00 UTC\n`)).toBe(
    Date.UTC(2027, 0, 8, 23),
  );
  expect(nextElapse("Normalized form: 2020-01-01 00:00:00 UTC\n    Next elapse: never\n")).toBeNull();
});
