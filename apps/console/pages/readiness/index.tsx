/** Route: Readiness. */
import { ReadinessPage } from "../../src/doctor/readiness-page.tsx";
import { route } from "../../src/route.ts";

export default route(ReadinessPage, { title: "Readiness" });
