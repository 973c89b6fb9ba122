/** Contact points that messages do not reach: nobody is told there of what this page shows. */
import { buttonLook } from "@bulkhead/ui/button-look.ts";
import { Notice } from "@bulkhead/ui/notice.tsx";
import { useQuery } from "@tanstack/react-query";
import { useTRPC } from "../api/trpc.ts";
import { useMay } from "../auth/role.ts";
import { Link } from "../link.tsx";

const refreshMs = 5_000;

export function Unreached() {
  const trpc = useTRPC();
  const enabled = useMay("sendAlerts");
  const { data = [] } = useQuery(
    trpc.alerts.contacts.queryOptions(undefined, { enabled, refetchInterval: refreshMs }),
  );
  return data.map(({ name, failing }) =>
    failing === null ? null : (
      <Notice
        key={name}
        role="bad"
        title={`${name} cannot be notified of incidents`}
        action={
          <Link href="/settings" className={buttonLook({ size: "sm" })}>
            Open settings
          </Link>
        }
      >
        <p className="break-words">{failing.why}</p>
      </Notice>
    ),
  );
}
