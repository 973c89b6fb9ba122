/** The mail server of the benchmark's contact point. */
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { SMTPServer } from "smtp-server";

export class Mailbox {
  /** When each email arrived, in epoch ms. */
  readonly arrivals: number[] = [];
  readonly #server = new SMTPServer({
    authOptional: true,
    disabledCommands: ["STARTTLS"],
    disableReverseLookup: true,
    onData: (stream, _session, done) => {
      this.arrivals.push(Date.now());
      stream.resume().on("end", () => done());
    },
  });

  /** Resolves with the settings of a contact point that sends to it. */
  async open(): Promise<Record<string, string>> {
    const listener = this.#server.listen(0, "127.0.0.1");
    await once(listener, "listening");
    const server = `127.0.0.1:${(listener.address() as AddressInfo).port}`;
    return { to: "ops@example.org", from: "bulkhead@example.org", server, encryption: "none" };
  }

  close(): void {
    this.#server.close();
  }
}
