/**
 * Calls the controller's API like any other client: tRPC over HTTP on its Unix socket, with a bearer token.
 * The working directory must be the data directory.
 */
import { readFile } from "node:fs/promises";
import { request } from "node:http";

interface HttpResponse {
  status: number;
  body: string;
}

function http(method: string, path: string, body?: string): Promise<HttpResponse> {
  return new Promise((resolve, reject) => {
    const headers: Record<string, string> = { host: "10.77.9.1:7700" };
    readFile("cli-token", "utf8")
      .then((token) => {
        headers["authorization"] = `Bearer ${token.trim()}`;
        if (body !== undefined) headers["content-type"] = "application/json";
        const call = request({ socketPath: "controller.sock", method, path, headers }, (response) => {
          let text = "";
          response.setEncoding("utf8");
          response.on("data", (chunk: string) => {
            text += chunk;
          });
          response.on("end", () => resolve({ status: response.statusCode ?? 0, body: text }));
        });
        call.on("error", reject);
        call.end(body);
      })
      .catch(reject);
  });
}

function unwrap(procedure: string, { status, body }: HttpResponse): unknown {
  const answer = JSON.parse(body) as {
    result?: { data: { json: unknown } };
    error?: { json: { message: string } };
  };
  if (answer.result === undefined) {
    throw new Error(
      `The controller rejected ${procedure} (HTTP ${status}): ${answer.error?.json.message ?? body.slice(0, 300)}`,
    );
  }
  return answer.result.data.json;
}

/** Runs a tRPC query, such as `fleet.snapshot`. The result is not validated. */
export async function query<T>(procedure: string, input?: unknown): Promise<T> {
  const suffix = input === undefined ? "" : `?input=${encodeURIComponent(JSON.stringify({ json: input }))}`;
  return unwrap(procedure, await http("GET", `/trpc/${procedure}${suffix}`)) as T;
}

/** Runs a tRPC mutation, such as `plans.create`. */
export async function mutate<T>(procedure: string, input: unknown): Promise<T> {
  return unwrap(procedure, await http("POST", `/trpc/${procedure}`, JSON.stringify({ json: input }))) as T;
}

/** Downloads a file that the controller serves to nodes. */
export async function download(path: string): Promise<string> {
  const { status, body } = await http("GET", path);
  if (status !== 200) throw new Error(`Cannot download ${path} from the controller (HTTP ${status}).`);
  return body;
}

/** Returns true if the controller is ready and accepts `cli-token`. Otherwise returns null or rejects. */
export async function controllerReady(): Promise<true | null> {
  if ((await http("GET", "/readyz")).status !== 200) return null;
  // A starting controller replaces a revoked token only after it reports that it is ready.
  await query("intent.current");
  return true;
}
