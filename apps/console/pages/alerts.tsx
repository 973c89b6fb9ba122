/** Route: Alerts. */
import { AlertsPage } from "../src/incidents/alerts-page.tsx";
import { route } from "../src/route.ts";

export default route(AlertsPage, { title: "Alerts" });
