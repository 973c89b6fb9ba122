/** Route: Incidents. */
import { IncidentsPage } from "../src/incidents/incidents-page.tsx";
import { route } from "../src/route.ts";

export default route(IncidentsPage, { title: "Incidents" });
