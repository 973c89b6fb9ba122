/** Pacemaker is unconfined, but the servers that it starts are not. */
import { defineMessages, shellWord } from "../fleet/index.ts";
import { postgresResources } from "../mscs/index.ts";
import { createRisk } from "./create.ts";
import type { ReportValue } from "./machine-report.ts";
import type { Member } from "./member.ts";
import type { Risk } from "./risk.ts";

const dataType = "postgresql_db_t";
/** Red Hat's policy is known to keep PostgreSQL from these. */
const deniedTypes = ["unlabeled_t", "default_t", "var_t"];
/** The domains of the cluster's daemons, and of the servers that fleets usually run. */
const serverDomains = /^(cluster|fenced|sbd|drbd|postgresql|mysqld|redis|smbd|nfsd|httpd|haproxy)_t$/;

const say = defineMessages({
  "wrong-label": (node: string, path: string, type: string) => ({
    message: `SELinux can keep PostgreSQL on ${node} from its data: ${path} has the wrong label.`,
    evidence: [`Its type is ${type} instead of ${dataType}.`],
    fix: `On both nodes, run "semanage fcontext -a -t ${shellWord(dataType)} 'DIR(/.*)?'" for that directory, and then "restorecon -R" on its disk.`,
  }),
  denied: (node: string, { domain, type, text }: Record<"domain" | "type" | "text", string>) => ({
    message: `SELinux on ${node} has denied ${domain} access to ${type}.`,
    evidence: [text],
    fix: `On ${node}, "ausearch -m avc | audit2why" explains it. Label a directory with "semanage fcontext", or a port with "semanage port".`,
  }),
});

export function labeledDirectories({ role, policy }: Member): string[] {
  if (role !== "node") return [];
  return postgresResources(policy).map(({ resource }) => resource.dataDir ?? "/var/lib/pgsql/data");
}

export function selinuxRisks({ node, place }: Member, found: ReportValue<"selinux">): Risk[] {
  const labels = found?.labels.filter(({ type }) => type !== dataType) ?? [];
  const denials = found?.denials.filter(({ domain }) => serverDomains.test(domain)) ?? [];
  return [
    ...labels.map(({ path, type }) => {
      const severity = deniedTypes.includes(type) ? "error" : "warn";
      const text = say("wrong-label", node, path, type);
      return createRisk("selinux-denies", { place, node, key: path, severity }, text);
    }),
    ...denials.map((denial) => {
      const key = `${denial.domain}/${denial.type}`;
      return createRisk("selinux-denies", { place, node, key }, say("denied", node, denial));
    }),
  ];
}
