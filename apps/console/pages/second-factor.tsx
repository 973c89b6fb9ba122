/** Route: Second factor. */

import { route } from "../src/route.ts";
import { SecondFactorPage } from "../src/settings/second-factor-page.tsx";

export default route(SecondFactorPage, { title: "Second factor", isBare: true });
