/** Route: Failover. */
import { FailoverPage } from "../../src/mscs/failover-page.tsx";
import { route } from "../../src/route.ts";

export default route(FailoverPage, { title: "Failover" });
