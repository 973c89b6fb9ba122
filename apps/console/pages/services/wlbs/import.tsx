/** Route: Import from keepalived. */
import { route } from "../../../src/route.ts";
import { ImportPage } from "../../../src/wlbs/import/import-page.tsx";

export default route(ImportPage, { title: "Import from keepalived" });
