/** Route: Settings. */

import { route } from "../src/route.ts";
import { SettingsPage } from "../src/settings/settings-page.tsx";

export default route(SettingsPage, { title: "Settings" });
