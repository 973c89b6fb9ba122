/**
 * For programs and threads that get killed, and so would never write Node's compile cache: each start would strip all types again. Node has
 * compiled all imports before it runs the first.
 */
import { flushCompileCache } from "node:module";

flushCompileCache();
