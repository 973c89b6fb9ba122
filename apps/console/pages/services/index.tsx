/** Route: Services. */

import { route } from "../../src/route.ts";
import { ServicesPage } from "../../src/services/services-page.tsx";

export default route(ServicesPage, { title: "Services" });
