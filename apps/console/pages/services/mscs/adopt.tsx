/** Route: Adopt a pair. */
import { AdoptPage } from "../../../src/mscs/adoption/adopt-page.tsx";
import { route } from "../../../src/route.ts";

export default route(AdoptPage, { title: "Adopt a pair" });
