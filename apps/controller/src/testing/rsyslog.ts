/** rsyslog with TLS. The directory has its `cert.pem` and `key.pem`, and gets `rsyslog.log`. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Daemon, daemon } from "./daemon.ts";

/** `authentication`: parameters of imtcp; empty = rsyslog's default. `ca`: the file that it trusts for clients. */
export async function rsyslog(
  directory: string,
  { driver = "gtls", authentication = 'streamDriver.authMode="anon"', ca = join(directory, "cert.pem") } = {},
): Promise<Daemon & { received(): string }> {
  const file = (name: string) => join(directory, name);
  const log = file("rsyslog.log");
  const words = (port: number): string[] => {
    const settings = `global(workDirectory="${directory}" maxMessageSize="256k" defaultNetstreamDriver="${driver}"
          defaultNetstreamDriverCAFile="${ca}" defaultNetstreamDriverCertFile="${file("cert.pem")}"
          defaultNetstreamDriverKeyFile="${file("key.pem")}" processInternalMessages="on")
        module(load="imtcp" streamDriver.name="${driver}" streamDriver.mode="1" ${authentication})
        input(type="imtcp" address="127.0.0.1" port="${port}")
        template(name="event" type="string" string="%inputname% %msgid% %msg%\\n")
        action(type="omfile" file="${log}" template="event")`;
    writeFileSync(file("rsyslog.conf"), settings);
    return ["-n", "-f", file("rsyslog.conf"), "-i", "NONE"];
  };
  // The ossl driver of 8.2302 closes each socket twice. Whatever is opened in between then shares its descriptor with the next client.
  // So rsyslog's own messages go to this log instead of /dev/log, and the first one opens it before any client connects.
  const server = await daemon("rsyslogd", words, log);
  return {
    ...server,
    received: () =>
      readFileSync(log, "utf8")
        .match(/(?<=^imtcp )[^\n]*\n/gm)
        ?.join("") ?? "",
  };
}
