/** Route: WLBS diagnostics. */

import { route } from "../../../src/route.ts";
import { ClusterPage } from "../../../src/wlbs/cluster-page.tsx";

export default route(ClusterPage, { title: "WLBS diagnostics" });
