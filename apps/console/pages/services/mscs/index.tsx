/** Route: MSCS diagnostics. */
import { PairPage } from "../../../src/mscs/pair-page.tsx";
import { route } from "../../../src/route.ts";

export default route(PairPage, { title: "MSCS diagnostics" });
