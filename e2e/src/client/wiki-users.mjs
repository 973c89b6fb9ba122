/**
 * Usage: URL PASSWORD LOG. Ten logged-in users read, edit and upload until the process is stopped, each from its own address and over one
 * kept HTTPS connection. Each request adds a line of JSON to LOG. Like a browser, a user retries once if a kept connection was closed.
 * While the file LOG.only-edits exists, they only edit.
 */
import { randomBytes } from "node:crypto";
import { appendFileSync, existsSync } from "node:fs";
import https from "node:https";
import { setTimeout as sleep } from "node:timers/promises";
import { crc32, deflateSync } from "node:zlib";

const [site, password, log] = process.argv.slice(2);
const [pauseMs, timeoutMs] = [1000, 20_000];

function png() {
  const chunk = (name, data) => {
    const bytes = Buffer.concat([Buffer.alloc(4), Buffer.from(name), data, Buffer.alloc(4)]);
    bytes.writeUInt32BE(data.length);
    bytes.writeUInt32BE(crc32(bytes.subarray(4, -4)), bytes.length - 4);
    return bytes;
  };
  const header = Buffer.from("00000010000000010800000000", "hex");
  const pixels = deflateSync(Buffer.concat([Buffer.alloc(1), randomBytes(16)]));
  const chunks = [chunk("IHDR", header), chunk("IDAT", pixels), chunk("IEND", Buffer.alloc(0))];
  return Buffer.concat([Buffer.from("89504e470d0a1a0a", "hex"), ...chunks]);
}

class User {
  cookies = new Map();
  token = null;

  constructor(number) {
    this.number = number;
    this.agent = new https.Agent({ keepAlive: true, maxSockets: 1, localAddress: `10.77.0.${200 + number}` });
  }

  send(path, { body, type }, entry) {
    const cookie = [...this.cookies].map((pair) => pair.join("=")).join("; ");
    const headers = { cookie, "x-request": entry.id, ...(type && { "content-type": type }) };
    const options = { method: body ? "POST" : "GET", agent: this.agent, headers };
    return new Promise((resolve, reject) => {
      const call = https.request(new URL(path, site), { ...options, signal: AbortSignal.timeout(timeoutMs) });
      call.on("response", (response) => {
        for (const line of response.headers["set-cookie"] ?? []) this.cookies.set(...line.split(/[=;]/, 2));
        Object.assign(entry, { host: response.headers["x-host"], version: response.headers["x-version"] });
        response.toArray().then((parts) => {
          if (response.statusCode === 200) resolve(Buffer.concat(parts));
          else reject(new Error(`HTTP ${response.statusCode}`));
        }, reject);
      });
      call.on("error", (error) => {
        const wasClosed = call.reusedSocket && ["ECONNRESET", "EPIPE"].includes(error.code);
        if (!wasClosed || entry.isRetried) return reject(error);
        entry.isRetried = true;
        resolve(this.send(path, { body, type }, entry));
      });
      call.end(body);
    });
  }

  async api(fields, entry) {
    const form = new FormData();
    for (const [name, value] of Object.entries({ ...fields, format: "json" })) form.set(name, value);
    const encoded = new Response(form);
    const request = {
      body: Buffer.from(await encoded.arrayBuffer()),
      type: encoded.headers.get("content-type"),
    };
    const answer = JSON.parse(await this.send("/api.php", request, entry));
    if (["assertuserfailed", "badtoken"].includes(answer.error?.code)) this.token = null;
    if (answer.error) throw new Error(answer.error.code);
    return answer;
  }

  /** Logs one operation, and resolves with whether it worked. */
  async attempt(operation, work) {
    const entry = { id: `${this.number}-${Date.now()}`, operation, at: Date.now() };
    try {
      entry.saved = await work(entry);
    } catch (error) {
      entry.error = error.code ?? error.message;
    }
    appendFileSync(log, `${JSON.stringify({ ...entry, doneAt: Date.now() })}\n`);
    return entry.error === undefined;
  }

  async logIn(entry) {
    this.cookies.clear();
    const tokens = async (type) =>
      (await this.api({ action: "query", meta: "tokens", type }, entry)).query.tokens;
    const { logintoken } = await tokens("login");
    const login = { action: "clientlogin", username: `User${this.number}`, password, loginreturnurl: site };
    const { clientlogin } = await this.api({ ...login, logintoken }, entry);
    if (clientlogin.status !== "PASS") throw new Error(clientlogin.messagecode);
    this.token = (await tokens("csrf")).csrftoken;
  }

  async read(entry) {
    await this.api({ action: "query", meta: "userinfo", assert: "user" }, entry);
  }

  async edit(entry) {
    const page = { title: `Page ${this.number}`, text: `[[Page ${entry.id}]]`, summary: entry.id };
    const { edit } = await this.api({ action: "edit", ...page, token: this.token, assert: "user" }, entry);
    if (edit.result !== "Success") throw new Error(edit.result);
    return entry.id;
  }

  async upload(entry) {
    const image = png();
    const file = {
      filename: `Image ${entry.id}.png`,
      file: new File([image], "image.png"),
      ignorewarnings: "1",
    };
    const { upload } = await this.api(
      { action: "upload", ...file, token: this.token, assert: "user" },
      entry,
    );
    this.uploaded = { path: new URL(upload.imageinfo.url).pathname, image };
    return `${upload.imageinfo.sha1} ${this.uploaded.path}`;
  }

  async fetch(entry) {
    if (!this.uploaded.image.equals(await this.send(this.uploaded.path, {}, entry)))
      throw new Error("wrong file");
  }

  /** A user repeats a failed operation, and logs in again if that was the cause. Each user begins at another step of the round. */
  async run() {
    const reads = Array(9).fill("read");
    const round = ["edit", ...reads, "upload", "fetch", ...reads.slice(1)];
    await sleep(this.number * pauseMs);
    for (let step = this.number * 2; ; await sleep(pauseMs)) {
      const next = existsSync(`${log}.only-edits`) ? "edit" : round[step % round.length];
      const operation = this.token ? next : "logIn";
      const isDone = await this.attempt(operation, (entry) => this[operation](entry));
      if (isDone && operation !== "logIn") step += 1;
    }
  }
}

await Promise.all(Array.from({ length: 10 }, (_, number) => new User(number).run()));
