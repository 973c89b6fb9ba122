/** rsyslog with TLS. The directory has its `cert.pem` and `key.pem`, and gets `rsyslog.log`. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Daemon, daemon } from "./daemon.ts";

export async function rsyslog(directory: string): Promise<Daemon & { received(): string }> {
  const file = (name: string) => join(directory, name);
  const server = await daemon("rsyslogd", (port) => {
    const settings = `global(workDirectory="${directory}" maxMessageSize="256k" defaultNetstreamDriver="gtls"
          defaultNetstreamDriverCAFile="${file("cert.pem")}" defaultNetstreamDriverCertFile="${file("cert.pem")}"
          defaultNetstreamDriverKeyFile="${file("key.pem")}")
        module(load="imtcp" streamDriver.name="gtls" streamDriver.mode="1" streamDriver.authMode="anon")
        input(type="imtcp" address="127.0.0.1" port="${port}")
        template(name="event" type="string" string="%msgid% %msg%\\n")
        action(type="omfile" file="${file("rsyslog.log")}" template="event")`;
    writeFileSync(file("rsyslog.conf"), settings);
    return ["-n", "-f", file("rsyslog.conf"), "-i", "NONE"];
  });
  return {
    ...server,
    received: () => (existsSync(file("rsyslog.log")) ? readFileSync(file("rsyslog.log"), "utf8") : ""),
  };
}
