/** rsyslog with TLS. The directory has its `cert.pem` and `key.pem`, and gets `rsyslog.log`. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Daemon, daemon } from "./daemon.ts";

/** `authentication`: parameters of imtcp; empty = rsyslog's default. `ca`: the file that it trusts for clients. */
export async function rsyslog(
  directory: string,
  { driver = "gtls", authentication = 'streamDriver.authMode="anon"', ca = join(directory, "cert.pem") } = {},
): Promise<Daemon & { received(): string }> {
  const file = (name: string) => join(directory, name);
  const server = await daemon("rsyslogd", (port) => {
    const settings = `global(workDirectory="${directory}" maxMessageSize="256k" defaultNetstreamDriver="${driver}"
          defaultNetstreamDriverCAFile="${ca}" defaultNetstreamDriverCertFile="${file("cert.pem")}"
          defaultNetstreamDriverKeyFile="${file("key.pem")}")
        module(load="imtcp" streamDriver.name="${driver}" streamDriver.mode="1" ${authentication})
        input(type="imtcp" address="127.0.0.1" port="${port}")
        template(name="event" type="string" string="%msgid% %msg%\\n")
        if $inputname == "imtcp" then action(type="omfile" file="${file("rsyslog.log")}" template="event")`;
    writeFileSync(file("rsyslog.conf"), settings);
    return ["-n", "-f", file("rsyslog.conf"), "-i", "NONE"];
  });
  return {
    ...server,
    received: () => (existsSync(file("rsyslog.log")) ? readFileSync(file("rsyslog.log"), "utf8") : ""),
  };
}
