/** Route: Audit log. */
import { AuditPage } from "../src/audit/audit-page.tsx";
import { route } from "../src/route.ts";

export default route(AuditPage, { title: "Audit log" });
