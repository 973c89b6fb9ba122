/** Route: Deployments. */
import { DeploymentsPage } from "../src/deployments/deployments-page.tsx";
import { route } from "../src/route.ts";

export default route(DeploymentsPage, { title: "Deployments" });
