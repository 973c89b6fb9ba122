/** Route: Edit the back tier. */
import { EditPage } from "../../../src/mscs/forms/edit-page.tsx";
import { route } from "../../../src/route.ts";

export default route(EditPage, { title: "Edit the back tier" });
