/** The end of the window in which somebody has signed in at the provider again. */
import { Waiting } from "@bulkhead/ui/page.tsx";
import { AuthFrame } from "./frame.tsx";
import { useMe } from "./role.ts";

const unconfirmed =
  "The provider has not reported a new sign-in (auth_time). If it cannot, an admin can turn this question off in the settings of single sign-on.";

export function ConfirmedPage() {
  const me = useMe();
  if (!me) return <Waiting />;
  return (
    <AuthFrame
      title={me.owes ? "Not confirmed" : "Confirmed"}
      lead={me.owes ? unconfirmed : "Close this window, and go on in the other one."}
    />
  );
}
