// @ts-check
/** npm's `prepare` hook. It builds the package during `npm install -g git+URL`, and does nothing in any other checkout. */
import fs from "node:fs";
import { launch, root } from "./bootstrap.mjs";

const isNpmClone = /\/_cacache\/tmp\/git-clone[^/]+$/.test(root);
/** npm runs the hook twice: during its own `npm install` in the clone, and again before it packs. */
const isFirstRun = fs.realpathSync(process.env.INIT_CWD ?? root) === root;

if (isNpmClone && !isFirstRun) await launch("install-from-git", []);
