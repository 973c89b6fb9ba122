/** Stands in for ssh, which the lab's machines lack: runs `ssh OPTION... HOST COMMAND` through the lab's control socket. */
import { text } from "node:stream/consumers";
import { inNode } from "../system.ts";

const [node = "", line = ""] = process.argv.slice(-2);
const input = process.stdin.isTTY ? "" : await text(process.stdin);
const { code, stdout, stderr } = await inNode(node, ["sh", "-c", line], input);
process.stdout.write(stdout);
process.stderr.write(stderr);
process.exitCode = code;
