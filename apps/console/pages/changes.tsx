/** Route: Changes. */
import { ChangesPage } from "../src/changes/changes-page.tsx";
import { route } from "../src/route.ts";

export default route(ChangesPage, { title: "Changes" });
