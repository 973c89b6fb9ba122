/** While a new release is on trial, a machine that starts anew goes back to the former one: nobody would watch the trial any more. */
import { mkdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

const unit = "bulkhead-agent-back.service";

/** `link` is to point to `former` again. Both files are read at boot only. Call the result when the trial is over. */
export function guardBoot(units: string, { link, former }: { link: string; former: string }): () => void {
  const file = join(units, unit);
  const wanted = join(units, "multi-user.target.wants", unit);
  const remove = () => {
    for (const path of [wanted, file]) rmSync(path, { force: true });
  };
  remove();
  mkdirSync(dirname(wanted), { recursive: true });
  const place = join(dirname(link), former);
  const goBack = `[ ! -d ${place} ] || ln -sfn ${former} ${link}.new && mv -Tf ${link}.new ${link} && rm -f ${wanted} ${file}`;
  writeFileSync(
    file,
    `[Unit]
Description=Bulkhead agent: back to the release before an unfinished update
Before=bulkhead-agent.service

[Service]
Type=oneshot
ExecStart=/bin/sh -c "${goBack}"
`,
    { flush: true },
  );
  symlinkSync(file, wanted);
  return remove;
}
