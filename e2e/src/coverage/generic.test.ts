/** The generic resource types, with real Redis, MariaDB and HAProxy. */
import { setTimeout as pause } from "node:timers/promises";
import { expect, it, onTestFinished } from "vitest";
import { applyEdited, deploy, groupOwner, pairView } from "../fleet.ts";
import { mscs, nodes, patience, sh } from "../replicated/pair.ts";
import { inject, nodeOf, type Subject, waitForTrials } from "./cells.ts";
import { expectNoAlarm, isServed, shown, waitUntilHealthy } from "./judge.ts";
import { address, testServer } from "./queue-group.ts";

const redis = {
  program: "redis-server",
  request: `redis-cli -h ${address} set key value | grep OK`,
  probe: String.raw`tcp: { port: 6379, send: "PING\r\n", expect: +PONG }`,
  createData: "install -d -o redis /srv/queue/redis",
};
const redisOptions = "--protected-mode no --dir /srv/queue/redis --appendonly yes --appendfsync always";
const dropIn = (unit: string, lines: string) =>
  `mkdir -p /etc/systemd/system/${unit}.service.d; printf '[Service]\\n${lines}\\n' >/etc/systemd/system/${unit}.service.d/test.conf; systemctl daemon-reload`;

const server = async () =>
  (await pairView())?.groups
    .find(({ name }) => name === "queue")
    ?.resources.find(({ name }) => name === "server");
const withoutProbe = (subject: Subject) =>
  it("accepts no connections, without a probe: recovered", () => inject(subject, "hung", "recovered"));

testServer(
  "Redis as a unit",
  {
    ...redis,
    kind: "genericService",
    fields: "unit: redis-server",
    install: dropIn(
      "redis-server",
      `ReadWritePaths=-/srv/queue\\nExecStart=\\nExecStart=/usr/bin/redis-server --supervised systemd --enable-debug-command yes ${redisOptions}`,
    ),
  },
  (subject, edit) => {
    withoutProbe(subject);

    it("a wrong probe is rolled back, and restarts nothing", async () => {
      const pid = async () => sh(await nodeOf(subject), "pgrep -o -x redis-server");
      const before = await pid();
      const { state, why } = await applyEdited(edit(`probe: { ${redis.probe.replace("+PONG", "+PANG")} }`));
      expect([state, why]).toEqual([
        expect.not.stringMatching("done"),
        expect.stringContaining('but got "+PONG"'),
      ]);
      await waitUntilHealthy(subject);
      expect(await pid()).toBe(before);
    });

    it("a stall of 3 s restarts nothing, and a server that ignores its stop is killed", async () => {
      await subject.addProbe?.();
      await expectNoAlarm(() => sh("client", `redis-cli -h ${address} debug sleep 3`));
      await waitForTrials();
      await sh("client", `! timeout 1 redis-cli -h ${address} eval 'while true do end' 0`);
      const node = await nodeOf(subject);
      await expect.poll(() => isServed(subject), patience).toBe(true);
      expect(await nodeOf(subject)).toBe(node);
      expect(await server()).toMatchObject({
        failCount: 1,
        lastFailure: expect.stringContaining("its probe fails: "),
      });
      await mscs("clear", "data");
    });

    it("a move is done only once the probe passes on the other node", async () => {
      await deploy(edit('probe: { script: { command: /usr/bin/test, args: ["!", -e, /etc/sick] } }'));
      const to = (await nodeOf(subject)) === "db-1" ? "db-2" : "db-1";
      await sh(to, "touch /etc/sick");
      const move = mscs("move", subject.service);
      await expect
        .poll(() => shown(subject), patience)
        .toMatchObject({ reason: expect.stringContaining("doesn't pass its probe yet") });
      expect(await Promise.race([move, pause(8_000, "running")])).toBe("running");
      await sh(to, "rm /etc/sick");
      await move;
      expect(await shown(subject)).toMatchObject({ state: "up", reason: `running on ${to}` });
    });

    it("a probe that keeps failing restarts the server, moves the group, and then leaves it running", async () => {
      await deploy(
        edit(
          'restart: { threshold: 1 }, probe: { script: { command: /usr/bin/test, args: ["!", -e, /etc/sick], fall: 2 } }',
        ),
      );
      onTestFinished(async () => {
        await Promise.all(nodes.map((node) => sh(node, "rm -f /etc/sick")));
        await mscs("clear", "data");
      });
      const first = await nodeOf(subject);
      const second = first === "db-1" ? "db-2" : "db-1";
      await sh(first, "touch /etc/sick");
      await expect.poll(server, patience).toMatchObject({ failCount: 1, state: "online", owner: first });
      await expect.poll(() => groupOwner("queue"), patience).toBe(second);
      await expect
        .poll(() => shown(subject), patience)
        .toMatchObject({ reason: expect.stringContaining(`running on ${second}`) });
      await sh(second, "touch /etc/sick");
      await expect.poll(server, patience).toMatchObject({ failCount: 3, state: "online", owner: second });
      await expect.poll(() => shown(subject), patience).toMatchObject({ state: "down" });
      expect(await isServed(subject)).toBe(true);
    });
  },
);

testServer(
  "MariaDB as a unit",
  {
    kind: "genericService",
    fields: "unit: mariadb",
    program: "mariadbd",
    request: `mariadb -h ${address} -e 'CREATE OR REPLACE TABLE mysql.coverage AS SELECT 1 AS one'`,
    probe: "script: { command: /usr/bin/mysqladmin, args: [ping] }",
    except: ["lossy link"],
    install:
      "printf '%s\\n' [mysqld] datadir=/srv/queue/mysql bind-address=0.0.0.0 skip-grant-tables skip-name-resolve innodb_log_file_size=4M >/etc/mysql/mariadb.conf.d/99-test.cnf",
    createData: "mariadb-install-db --user=mysql",
  },
  withoutProbe,
);

const haproxyConf = [
  "frontend web",
  "mode http",
  "bind :8088",
  "maxconn 60",
  "timeout client 60s",
  "http-request return status 200",
];

testServer(
  "HAProxy as an application",
  {
    kind: "genericApplication",
    fields: "command: /usr/sbin/haproxy -db -f /etc/haproxy/test.cfg",
    program: "haproxy",
    request: `curl -fsS http://${address}:8088/`,
    probe: "http: { port: 8088, path: / }",
    install: `printf '%s\\n' '${haproxyConf.join("' '")}' >/etc/haproxy/test.cfg`,
  },
  (subject) => {
    withoutProbe(subject);

    it("at its connection limit, it is reported but keeps its connections", async () => {
      const held = sh(
        "client",
        `bash -c 'for n in {1..70}; do exec {fd}<>/dev/tcp/${address}/8088; done; sleep 22'`,
      );
      await expect.poll(() => shown(subject), { timeout: 15_000 }).toMatchObject({ state: "down" });
      await held;
      expect(await server()).toMatchObject({ failCount: 0 });
    });
  },
);

testServer("Redis under a script", {
  ...redis,
  kind: "genericScript",
  fields: "script: /usr/local/bin/redis-script",
  install: `cat >/usr/local/bin/redis-script <<'END'
#!/bin/sh
case $1 in
  start) redis-server ${redisOptions} --daemonize yes ;;
  stop) while pkill -KILL -x redis-server; do sleep 0.1; done ;;
  *) pgrep -x redis-server ;;
esac
END
chmod +x /usr/local/bin/redis-script`,
});

testServer("Redis under a stock resource agent", {
  ...redis,
  kind: "ocf",
  fields: `agent: "ocf:heartbeat:anything", parameters: { binfile: /usr/bin/redis-server, cmdline_options: "${redisOptions}", stop_timeout: 3 }`,
});
