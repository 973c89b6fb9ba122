/** Pacemaker is unconfined, but the servers that it starts are not. */
import { createRisk } from "./create.ts";
import type { ReportValue } from "./machine-report.ts";
import type { Member } from "./member.ts";
import type { Risk } from "./risk.ts";

const dataType = "postgresql_db_t";
/** Red Hat's policy is known to keep PostgreSQL from these. */
const deniedTypes = ["unlabeled_t", "default_t", "var_t"];
/** The domains of the cluster's daemons, and of the servers that fleets usually run. */
const serverDomains = /^(cluster|fenced|sbd|drbd|postgresql|mysqld|redis|smbd|nfsd|httpd|haproxy)_t$/;

export function labeledDirectories({ role, policy }: Member): string[] {
  if (role !== "node") return [];
  return policy.groups
    .flatMap(({ resources }) => resources)
    .flatMap((each) =>
      each.type === "postgresql" || each.type === "replicatedPostgresql"
        ? (each.dataDir ?? "/var/lib/pgsql/data")
        : [],
    );
}

export function selinuxRisks({ node, place }: Member, found: ReportValue<"selinux">): Risk[] {
  const { labels = [], denials = [] } = found ?? {};
  return [
    ...labels
      .filter(({ type }) => type !== dataType)
      .map(({ path, type }) =>
        createRisk("selinux-denies", place, {
          node,
          key: path,
          severity: deniedTypes.includes(type) ? "serious" : "warning",
          message: `SELinux can keep PostgreSQL on ${node} from its data: ${path} has the wrong label.`,
          evidence: [`Its type is ${type} instead of ${dataType}.`],
          fix: `On both nodes, run "semanage fcontext -a -t ${dataType} 'DIR(/.*)?'" for that directory, and then "restorecon -R" on its disk.`,
        }),
      ),
    ...denials
      .filter(({ domain }) => serverDomains.test(domain))
      .map(({ domain, type, text }) =>
        createRisk("selinux-denies", place, {
          node,
          key: `${domain}/${type}`,
          message: `SELinux on ${node} has denied ${domain} access to ${type}.`,
          evidence: [text],
          fix: `On ${node}, "ausearch -m avc | audit2why" explains it. Label a directory with "semanage fcontext", or a port with "semanage port".`,
        }),
      ),
  ];
}
