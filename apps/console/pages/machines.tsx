/** Route: Machines. */
import { NodesPage } from "../src/nodes/nodes-page.tsx";
import { route } from "../src/route.ts";

export default route(NodesPage, { title: "Machines" });
