/** Route: New service. */
import { NewServicePage } from "../../src/new-service/new-service-page.tsx";
import { route } from "../../src/route.ts";

export default route(NewServicePage, { title: "New service" });
