// Runs a command line on a terminal, and types the answers to its prompts. Prints the exit code and the screen as JSON.
// Arguments: the command line, and a JSON list of [prompt pattern, answer]. Each answer is typed once.
import { spawn } from "node:child_process";
import { stripVTControlCharacters } from "node:util";

const [line, list] = process.argv.slice(2);
const answers = JSON.parse(list);
/** Any other confirmation gets a yes, and any other question its suggestion. */
const usualAnswers = [
  ['Type "?yes.*: $', "yes"],
  ["\\] $", ""],
];

const env = { ...process.env, SHELL: "/bin/bash", NO_COLOR: "1", TERM: "xterm" };
const child = spawn("script", ["-qfec", `stty cols 110 rows 50; ${line}`, "/dev/null"], { env });
let [raw, answeredAt] = ["", 0];
child.stdout.setEncoding("utf8").on("data", (chunk) => {
  raw += chunk;
  const prompt = stripVTControlCharacters(raw.slice(Math.max(answeredAt, raw.lastIndexOf("\n") + 1)));
  const matches = ([pattern]) => new RegExp(pattern).test(prompt);
  const at = answers.findIndex(matches);
  const answer = at < 0 ? usualAnswers.find(matches) : answers.splice(at, 1)[0];
  if (!answer) return;
  answeredAt = raw.length;
  child.stdin.write(`${answer[1]}\n`);
});
child.on("close", (code) => {
  const lines = stripVTControlCharacters(raw).split(/\r*\n/);
  // A carriage return starts its line again.
  const screen = lines.map((text) => text.split("\r").at(-1).trimEnd()).join("\n");
  console.log(JSON.stringify({ code, screen }));
});
