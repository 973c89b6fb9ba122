/** Holds the global options and connects to the controller on first use. */
import path from "node:path";
import { type Api, type Connection, connect, createClient, type GlobalOptions, renewed } from "./connect.ts";

export class Session {
  #options: GlobalOptions = { data: "", json: false };
  #connection: Connection | null = null;

  configure(options: GlobalOptions): void {
    this.#options = { ...options, data: path.resolve(options.data) };
  }

  json(): boolean {
    return this.#options.json;
  }

  dataDir(): string {
    return this.#options.data;
  }

  connection(): Connection {
    this.#connection = this.#connection ? renewed(this.#connection) : connect(this.#options);
    return this.#connection;
  }

  /** The URL of the controller contacted, or null before the first request. */
  contactedUrl(): string | null {
    return this.#connection?.url ?? null;
  }

  api(): Api {
    return createClient(this.connection(), { json: this.json() });
  }
}
