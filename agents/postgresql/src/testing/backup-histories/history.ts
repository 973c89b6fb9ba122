/** One seeded history of a database and its backups. The steps are the controller's and the pair's, on one machine. */

import { renameSync, rmSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { errorText } from "@bulkhead/core/fleet";
import { backupNeed, type DatabaseTask, type TaskState, type TimeRange } from "@bulkhead/core/mscs";
import { execute } from "@bulkhead/runtime";
import { type Random, randomFrom } from "@bulkhead/testkit/random";
import { asOwner } from "../../backups/programs.ts";
import { Site, stanza, target } from "../backup-site.ts";
import { Application } from "./application.ts";

export interface Outcome {
  restores: number;
  /** Times that were not shown as restorable, and were refused. */
  refusals: number;
  violations: string[];
  /** The events, one per line. */
  log: string[];
}

const timeText = (at: number | null): string =>
  at === null ? "latest" : new Date(at).toISOString().slice(11, 23);

class History {
  readonly outcome: Outcome = { restores: 0, refusals: 0, violations: [], log: [] };
  readonly #random: Random;
  readonly #site: Site;
  readonly #app: Application;
  readonly #beganAt = Date.now();
  /** The data is new to the stanza, or may be. */
  #mayAdopt = false;
  #suffix = 0;

  constructor(seed: number, site: Site) {
    this.#random = randomFrom(seed);
    this.#site = site;
    this.#app = new Application(site);
  }

  readonly #events: [name: string, weight: number, run: () => Promise<unknown>][] = [
    [
      "commits",
      5,
      () => this.#app.whileWriting(this.#random.between(0, 60), () => sleep(this.#random.between(100, 900))),
    ],
    ["quiet", 3, () => sleep(this.#random.between(300, 1_800))],
    ["table", 2, () => this.#maybeBusy(() => this.#app.toggle("table"))],
    ["database", 5, () => this.#maybeBusy(() => this.#app.toggle("database"))],
    ["full backup", 1, () => this.#maybeBusy(() => this.#backUp())],
    ["nightly backup", 1, () => this.#nightly()],
    ["move", 2, () => this.#maybeBusy(() => this.#site.takeOver("fast"))],
    ["failover", 2, () => this.#maybeBusy(() => this.#site.takeOver("immediate"))],
    ["forced promotion", 1, () => this.#forcePromotion()],
    [
      "absent repository",
      2,
      () =>
        this.#outage(
          () => this.#site.keeper.stopServer(),
          () => this.#site.keeper.startServer(),
        ),
    ],
    [
      "full repository",
      1,
      () =>
        this.#outage(
          () => this.#site.fillRepository(true),
          () => this.#site.fillRepository(false),
        ),
    ],
    ["cutover", 1, () => this.#cutOver()],
  ];

  async run(restores: number): Promise<void> {
    await this.#site.start();
    await this.#app.install();
    await this.#backUp();
    const events = this.#events.flatMap((event) => Array.from({ length: event[1] }, () => event));
    while (this.outcome.restores < restores && this.outcome.violations.length === 0) {
      for (let count = this.#random.between(this.outcome.restores === 0 ? 4 : 0, 5); count > 0; count -= 1) {
        const [name, , run] = this.#random.pick(events);
        this.#note(name);
        await run();
      }
      await this.#restore();
    }
  }

  #note(text: string): void {
    this.outcome.log.push(`${timeText(Date.now())} ${text}`);
  }

  #maybeBusy<Result>(work: () => Promise<Result>): Promise<Result> {
    return this.#random.chance(0.5) ? this.#app.whileWriting(this.#random.between(0, 30), work) : work();
  }

  async #backUp(): Promise<void> {
    const { state, message } = await this.#site.keeper.finish({
      kind: "back-up",
      stanza,
      adopts: this.#mayAdopt,
    });
    this.#note(message);
    if (state === "failed") this.outcome.violations.push(`A backup has failed: ${message}`);
    this.#mayAdopt = false;
  }

  async #nightly(): Promise<void> {
    const { code, stdout } = await this.#site.runTimer("diff");
    if (code !== 0) this.outcome.violations.push(`A nightly backup has failed: ${stdout}`);
  }

  /** The replica lacked the last commits, which the former primary had archived. */
  async #forcePromotion(): Promise<void> {
    const site = this.#site;
    const [{ data }, facts] = [site.node, await this.#app.facts()];
    await site.mark();
    await site.control("stop");
    await asOwner(execute, ["cp", "-a", data, `${data}.replica`]);
    await site.control("start");
    await this.#app.whileWriting(20, () => sleep(300));
    await site.mark();
    await site.control("stop");
    this.#app.record.end();
    this.#app.moments.push(Date.now());
    rmSync(data, { recursive: true });
    renameSync(`${data}.replica`, data);
    await site.promote();
    this.#app.record.begin(facts);
  }

  /** The data disk may be nearly full meanwhile, and the primary may be lost with the WAL that it has kept. */
  async #outage(begin: () => Promise<void>, end: () => Promise<void>): Promise<void> {
    const site = this.#site;
    const kind = this.#random.pick([
      "with room",
      "with room",
      "without room",
      "with a lost primary",
    ] as const);
    this.#note(kind);
    await site.mark();
    if (backupNeed(await site.report())) await this.#backUp();
    await begin();
    if (kind === "without room") await site.leaveRoom(site.node.data, 48);
    for (let count = kind === "without room" ? 20 : 3; count > 0; count -= 1) {
      await this.#app.insert();
      await site.passMinute();
    }
    if (kind === "with a lost primary") await site.takeOver("immediate", { losesWal: true });
    await site.leaveRoom(site.node.data, null);
    await end();
    await site.mark();
    const report = await site.report();
    if (report.result !== (kind === "with room" ? "ok" : "wal-gap"))
      this.outcome.violations.push(
        `After an outage ${kind}, the backup is shown as ${report.result}: ${report.text}`,
      );
    await this.#app.insert();
    if (backupNeed(report)) await this.#backUp();
  }

  async #cutOver(): Promise<void> {
    await this.#site.control("stop");
    this.#app.record.end();
    rmSync(this.#site.node.data, { recursive: true });
    await this.#site.createDatabase();
    await this.#app.install();
    this.#mayAdopt = true;
    await this.#backUp();
  }

  #chooseTime(ranges: readonly TimeRange[]): number | null {
    const random = this.#random;
    const now = Date.now();
    const { from, to } = random.pick(ranges.length > 0 ? ranges : [{ from: now, to: now }]);
    const around = (at: number, ms: number): number => Math.min(now, at + random.between(-ms, ms));
    const moment = random.pick([now, ...this.#app.moments.slice(-12)]);
    const inRange = random.between(from, Math.max(from, to ?? now));
    return random.pick([
      null,
      from,
      to ?? now,
      inRange,
      inRange,
      inRange,
      around(moment, 60),
      around(moment, 60),
      around(moment, 1_500),
      around(moment, 1_500),
      random.between(this.#beganAt, now),
    ]);
  }

  async #restore(): Promise<void> {
    const [site, { record, moments }] = [this.#site, this.#app];
    const ranges = await site.restorable();
    const at = this.#chooseTime(ranges);
    const isShown = ranges.some(({ from, to }) =>
      at === null ? to === null : from <= at && at <= (to ?? at),
    );
    this.#note(
      `restore to ${timeText(at)}; shown: ${ranges.map(({ from, to }) => `${timeText(from)} to ${timeText(to)}`).join(", ")}`,
    );
    const run = async (task: DatabaseTask): Promise<TaskState> => {
      const result = await site.node.finish(task);
      if (result.state === "failed") throw new Error(result.message);
      return result;
    };
    const refusal = await site.planRestore(at).then(() => null, errorText);
    if (refusal !== null) {
      this.#note(refusal);
      if (isShown)
        this.outcome.violations.push(`${timeText(at)} was shown as restorable, but is refused: ${refusal}`);
      this.outcome.refusals += 1;
      return;
    }
    await site.mark();
    await this.#maybeBusy(() => run({ kind: "prepare-restore", ...target, at }));
    await site.control("stop");
    const stoppedAt = Date.now();
    record.end();
    const { message, restored } = await run({ kind: "finish-restore", ...target });
    await run({ kind: "replace-data", ...target, suffix: `${++this.#suffix}`, hasRestore: true });
    rmSync(`${site.node.data}.old-${this.#suffix}`, { recursive: true });
    await site.control("start");
    const facts = await this.#app.facts();
    record.begin(facts);
    moments.push(stoppedAt, Date.now());
    this.outcome.restores += 1;
    this.#note(
      `${message} Last commit: ${restored?.lastCommitAt ? timeText(restored.lastCommitAt) : "none"}`,
    );
    const wrong = record.judge(at ?? stoppedAt - 1, facts);
    if ((restored?.lastCommitAt ?? 0) > (at ?? stoppedAt)) wrong.push("its last commit is later");
    if (wrong.length > 0)
      this.outcome.violations.push(`Restored to ${timeText(at)}, but ${wrong.slice(0, 5).join(", ")}.`);
    // An admin can restore again before the controller has taken its backup, unless the stanza must change hands first.
    this.#mayAdopt = true;
    if (this.#random.chance(0.4) || !(await site.ownsStanza())) await this.#backUp();
  }
}

/** An error counts as a violation. In particular, the database refuses no commit. */
export async function runHistory(seed: number, restores: number): Promise<Outcome> {
  const site = new Site({ hasOwnDisks: true });
  site.initdbOptions = ["--wal-segsize=4"];
  const history = new History(seed, site);
  const { outcome } = history;
  try {
    await history.run(restores);
  } catch (error) {
    outcome.violations.push(errorText(error));
  }
  if (outcome.violations.length > 0) outcome.log.push(...site.serverLog().slice(-15));
  await site.close();
  return outcome;
}
