/** A site's URL against real nginx on loopback, from the request to the proposed rule. */
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { httpExpectationOf } from "@bulkhead/core/fleet";
import { proposeService, type Site, siteTrial, urlToTry } from "@bulkhead/core/proposal";
import { answersFor, sampleSite } from "@bulkhead/core/proposal/testing/site";
import { checkHttp, checkTcp } from "@bulkhead/net";
import { parseSurvey } from "@bulkhead/protocol";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { firstUrl, probedAddress, visitSite } from "./visit.ts";

const ports = { http: 0, https: 0, app: 0, closed: 0 };
const nginxPath = "/usr/sbin/nginx";

const config = (): string => `
daemon off; master_process off; pid nginx.pid; events {}
http {
  access_log off;
  ${["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((kind) => `${kind}_temp_path temp;`).join(" ")}
  server { listen 127.0.0.1:${ports.http}; return 404; }
  server { listen 127.0.0.1:${ports.https} ssl; ssl_reject_handshake on; }
  server {
    listen 127.0.0.1:${ports.http}; server_name shop.test xn--bcher-kva.test;
    return 301 https://$host:${ports.https}$request_uri;
  }
  server {
    listen 127.0.0.1:${ports.https} ssl; server_name shop.test xn--bcher-kva.test;
    ssl_certificate cert.pem; ssl_certificate_key key.pem;
    location = / { return 302 /app/home?lang=en; }
    location /app { proxy_pass http://127.0.0.1:${ports.app}; }
    location /stopped { proxy_pass http://127.0.0.1:${ports.closed}; }
    location /file { alias cert.pem; }
    location /staff { auth_basic staff; auth_basic_user_file /dev/null; }
    location /account { return 302 /app/login; }
    location /sso { return 302 https://login.test/auth?state=secret; }
    location /ping { return 302 /pong; }
    location /pong { return 302 /ping; }
    location /endless { return 302 /endless?$request_id; }
    location /token { return 302 /app?$request_id; }
    location /umlaut { return 302 /app/ü; }
  }
}`;

async function survey(url: string): Promise<Site> {
  const servers = [ports.http, ports.https].map((port) => ({
    port,
    program: "nginx",
    unit: "nginx.service",
  }));
  const hosts = ["web-1", "web-2"].map(async (node) => {
    const visit = await visitSite("127.0.0.1", firstUrl(urlToTry(url).url ?? "", servers)!);
    const parsed = parseSurvey({
      preparedFor: ["wlbs"],
      servers,
      hasHomePage: false,
      postgresql: [],
      addressHolder: null,
      visit,
    });
    if (!parsed.ok) throw new Error(parsed.problem);
    return [node, parsed.value];
  });
  return sampleSite({}, Object.fromEntries(await Promise.all(hosts)));
}

/** All that the admin reads. */
async function shown(typed: string): Promise<string> {
  const url = typed.replace(/HTTPS?/, (name) => `${name === "HTTP" ? ports.http : ports.https}`);
  const trial = siteTrial(await survey(url), { ...answersFor("website"), url });
  if (!trial) throw new Error("The URL was not tried");
  const verdict = "problem" in trial.verdict ? trial.verdict.problem : "Accepted.";
  return [trial.results[0]?.text, ...trial.warnings, verdict].join("\n");
}

describe.skipIf(!existsSync(nginxPath))("a site behind nginx", () => {
  const state = { isBroken: false };
  const app = createServer(({ url }, response) => {
    if (url !== "/app/hang") response.writeHead(state.isBroken ? 500 : 200, { etag: 'W/"1"' }).end("page");
  });
  let folder: string;
  let nginx: ChildProcess;

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), "bulkhead-nginx-"));
    const servers = { app, http: createServer(), https: createServer(), closed: createServer() };
    for (const [name, server] of Object.entries(servers)) {
      await once(server.listen(0, "127.0.0.1"), "listening");
      Object.assign(ports, { [name]: (server.address() as AddressInfo).port });
    }
    for (const server of [servers.http, servers.https, servers.closed]) await once(server.close(), "close");
    const request = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=shop.test";
    execFileSync("openssl", `${request} -keyout key.pem -out cert.pem`.split(" "), {
      cwd: folder,
      stdio: "pipe",
    });
    writeFileSync(join(folder, "nginx.conf"), config());
    nginx = spawn(nginxPath, ["-p", folder, "-c", "nginx.conf", "-e", "error.log"], { stdio: "inherit" });
    const target = { address: "127.0.0.1", port: ports.https, timeoutMs: 1000 };
    await vi.waitUntil(async () => (await checkTcp(target)).ok, 20_000);
  }, 30_000);

  afterAll(async () => {
    nginx.kill();
    await once(nginx, "exit");
    app.close().closeAllConnections();
    rmSync(folder, { recursive: true });
  });

  it("probes the page behind the redirects, which fails with the application", async () => {
    const url = `shop.test:${ports.http}`;
    const result = proposeService(await survey(url), { ...answersFor("website"), url });
    const request = { path: "/app/home?lang=en", host: `shop.test:${ports.https}`, status: "200-299" };
    const rule = {
      ports: [ports.https, ports.http],
      unit: "nginx.service",
      reloadOnDrain: true,
      probe: { https: request },
      outsideCheck: { port: ports.https, https: request },
    };
    expect(result).toMatchObject({ file: { wlbs: { web: { rules: { site: rule } } } } });
    const expectation = httpExpectationOf({ ...request, contains: null, authority: "any" });
    const probe = () => checkHttp({ address: "127.0.0.1", port: ports.https, timeoutMs: 3000 }, expectation);
    expect((await probe()).ok).toBe(true);
    state.isBroken = true;
    const { ok } = await probe();
    state.isBroken = false;
    expect(ok).toBe(false);
  });

  it.each([
    [
      "shop.test:HTTP",
      /status 200 in \d+ ms.\nThe certificate on web-1 and web-2 is self-signed.*\nAccepted/,
    ],
    ["Bücher.test:HTTP/app/a b#top", /xn--bcher-kva.test:\d+\/app\/a%20b returns status 200.*Accepted/s],
    ["shop.test:HTTP/umlaut", /\/app\/%C3%BC returns status 200.*Accepted/s],
    ["shop.test:HTTP/file", /static or cached file on web-1 and web-2.*Accepted/s],
    ["shop.test:HTTP/account", /looks like a login page.*Accepted/s],
    ["shop.test:HTTP/stopped", /status 502.*fails on web-1 and web-2. Start the application/s],
    ["shop.test:HTTP/staff", /status 401, so it needs a login.*fails/s],
    ["shop.test:HTTP/sso", /another site, https:\/\/login.test\/auth\.\n.*fails/],
    ["shop.test:HTTP/ping", /in a loop.*fails/s],
    ["shop.test:HTTP/endless", /in a loop.*fails/s],
    ["shop.test:HTTP/token", /different pages/],
    ["typo.test:HTTP", /status 404.*has a site with this name/s],
    ["https://typo.test:HTTPS", /at 127.0.0.1 \(the TLS handshake failed/],
    ["https://shop.test:HTTP", /may not use TLS/],
    ["http://shop.test:HTTPS", /status 400.*start the URL with https/s],
  ])("%s", async (url, expected) => expect(await shown(url)).toMatch(expected));

  it("refuses a port that is closed, or open only on the host's own address", async () => {
    expect(await shown(`shop.test:${ports.closed}`)).toContain("(connection refused)");
    expect(await shown(`shop.test:${ports.app}`)).toContain("listen on all addresses");
  });

  it("gives up on a page that hangs", async () => {
    const url = new URL(`https://shop.test:${ports.https}/app/hang`);
    expect(await visitSite("127.0.0.1", url, 300)).toMatchObject({ error: "timed out after 300 ms" });
  });
});

it("uses HTTPS for a URL without a scheme if the machine listens on port 443", () => {
  expect([443, 80].map((port) => firstUrl("//shop.test/", [{ port }])?.protocol)).toEqual([
    "https:",
    "http:",
  ]);
  expect(firstUrl("", [])).toBeNull();
});

it.each([
  ["10.0.0.101", "10.0.0.2"],
  ["fd00::101", "10.0.0.2"],
  ["10.9.0.101", undefined],
])("tries a site at %s on the machine's own address", (vip, own) => {
  const addresses = ["10.0.0.100", "10.0.0.2", "fd00::2"].map((address) => ({
    interface: "eth0",
    address,
    prefixLength: 24,
  }));
  expect(probedAddress(addresses, vip, ["10.0.0.100"])).toBe(own);
});
