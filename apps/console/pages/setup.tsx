/** Route: First administrator. */
import { SetupPage } from "../src/auth/setup-page.tsx";
import { route } from "../src/route.ts";

export default route(SetupPage, { title: "First administrator", isBare: true });
