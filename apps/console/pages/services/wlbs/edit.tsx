/** Route: Edit the front tier. */
import { route } from "../../../src/route.ts";
import { EditPage } from "../../../src/wlbs/forms/edit-page.tsx";

export default route(EditPage, { title: "Edit the front tier" });
