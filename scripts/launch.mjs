// @ts-check
/** Entry point of the npm scripts: `node scripts/launch.mjs NAME [ARGUMENT...]` runs `scripts/NAME.ts`. */
import { launch } from "./bootstrap.mjs";

const [name = "", ...args] = process.argv.slice(2);
await launch(name, args);
