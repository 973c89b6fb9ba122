/** Route: Sign in the command line. */
import { DevicePage } from "../src/auth/device-page.tsx";
import { route } from "../src/route.ts";

export default route(DevicePage, { title: "Sign in the command line", isBare: true });
