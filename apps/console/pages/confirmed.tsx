/** Route: Confirmation. */
import { ConfirmedPage } from "../src/auth/confirmed-page.tsx";
import { route } from "../src/route.ts";

export default route(ConfirmedPage, { title: "Confirmation", isBare: true });
