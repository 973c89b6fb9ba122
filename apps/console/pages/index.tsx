/** Route: Overview. */
import { OverviewPage } from "../src/map/overview-page.tsx";
import { route } from "../src/route.ts";

export default route(OverviewPage, { title: "Overview" });
