/** Route: What-if. */
import { WhatIfPage } from "../../src/mscs/what-if/what-if-page.tsx";
import { route } from "../../src/route.ts";

export default route(WhatIfPage, { title: "What-if" });
