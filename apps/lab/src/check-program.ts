/** The same as `main.ts check`, for `npm start`, which runs it before any npm package is installed. */
import { preflight } from "./preflight.ts";

console.log(JSON.stringify(await preflight()));
