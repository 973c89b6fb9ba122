/** Gitea gets its settings as the guide says, and they are changed while it has visitors. */
import { expect, it } from "vitest";
import { type Document, parse, parseDocument } from "yaml";
import { applyEdit, controller, init, typed, useMachines } from "../databases/site.ts";
import { servedBy } from "../fleet.ts";
import { front, sh } from "../machines/first-site.ts";
import { until } from "../system.ts";
import {
  guide,
  installGitea,
  onFront,
  processIds,
  publishGitea,
  startVisitors,
  valuesOf,
  withoutFailedRequests,
} from "./gitea.ts";
import { asRoot } from "./machines.ts";
import { problems, slowly } from "./shown.ts";

useMachines();

const cluster = ["wlbs", "web"];
const environment = [...cluster, "application", "environment"];
const onBoth = <T>(value: T): T[] => front.map(() => value);

function change(edit: (file: Document) => void, exitCode = 0): Promise<string> {
  const edited = (yaml: string): string => {
    const file = parseDocument(yaml);
    edit(file);
    return String(file);
  };
  return applyEdit(edited, { exitCode });
}

async function expectAllServing(): Promise<void> {
  await until("both hosts to serve", () => servedBy(front));
  await expect.poll(() => problems("settings-differ"), slowly).toEqual([]);
}

it("moves in with the web server's site and the release script as its only files", async () => {
  await publishGitea(["1.0", "1.1"]);
  expect(await Promise.all(front.map(installGitea))).toEqual(
    onBoth(["/etc/bulkhead/release", "/etc/nginx/sites-available/default"]),
  );
  const flags = guide.block("bulkhead init").trim().replace("bulkhead init ", "");
  expect(await init(`${flags} --no-backup`)).toContain("secret:database.data.sql.gitea");
  for (const line of guide.block("secrets set").trim().split("\n")) await typed(line);
  const { application } = parse(guide.block("DATABASE_URL:")) as { application: object };
  expect(await change((file) => file.setIn([...cluster, "application"], application))).toMatch(
    /Restarted the application on web-\d and web-\d/,
  );
  await onFront("curl -fsS --retry 60 --retry-delay 1 http://localhost/api/healthz");
  await change((file) => {
    for (const [key, value] of Object.entries(parse(guide.block("probe:")) as object))
      file.setIn([...cluster, "rules", "http", key], value);
  });
  expect(await onFront("stat -c '%a %U' /etc/bulkhead/application.env")).toEqual(onBoth("600 root\n"));
  await expectAllServing();
  await startVisitors();
});

it("changes a setting with one command, and passes any text on unchanged", async () => {
  const text = ` "a" 'b' \\ \\n $HOME \${HOME} \`id\` %n #;ü😀\n\tsecond line \\\n`;
  await withoutFailedRequests(() =>
    change((file) => {
      file.setIn([...environment, "SITE_NAME"], "Renamed");
      file.setIn([...environment, "TEXT"], text);
    }),
  );
  expect(await valuesOf("TEXT")).toEqual(onBoth(text));
  for (const page of await onFront("curl -fsS http://localhost/api/healthz"))
    expect(page).toContain("Renamed");
});

it("changes a secret with one command", async () => {
  const token = "a-new-token-for-the-metrics";
  const command = "bulkhead secrets set metrics-token --cluster web --apply";
  expect(await withoutFailedRequests(() => typed(command, { answers: [token] }))).not.toContain(token);
  await onFront(`curl -fsS -o /dev/null -H 'Authorization: Bearer ${token}' http://localhost/metrics`);
});

it("restarts with one command", async () => {
  const before = await processIds();
  await withoutFailedRequests(() => typed("bulkhead restart web"));
  expect((await processIds()).filter((id, at) => id === before[at])).toEqual([]);
});

it("undoes a setting with which it cannot start, and quotes its error", async () => {
  const output = await withoutFailedRequests(() =>
    change((file) => file.setIn([...environment, "SITE_URL"], "http://git.example.org:wrong/"), 1),
  );
  expect(output).toContain("rolled back");
  expect(output).toContain("Invalid ROOT_URL");
  expect(await valuesOf("SITE_URL")).toEqual(onBoth("http://git.example.org/"));
  expect(await sh(controller, "bulkhead export")).not.toContain(":wrong");
  await expectAllServing();
});

it("gives the release script the database's connection string", async () => {
  await withoutFailedRequests(() => typed("bulkhead release web 1.1 --from 1.0 --yes"));
  expect(await onFront("readlink /opt/gitea/current")).toEqual(onBoth("/opt/gitea/releases/1.1\n"));
});

it("shows the log of the host on which it has stopped", async () => {
  await asRoot("web-2", "systemctl stop gitea");
  await expect
    .poll(() => sh(controller, "bulkhead problems || :"), slowly)
    .toContain("Last log lines on web-2");
  expect(await typed(guide.block("bulkhead logs").trim())).toContain("The log of gitea.service on web-2");
  await asRoot("web-2", "systemctl start gitea");
  await expectAllServing();
});
