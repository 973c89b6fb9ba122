/** Runs a command line as a reader of the manual would: on a terminal, answering its questions. */
import { join } from "node:path";
import { expectSuccess } from "../machines/steps.ts";
import { runProgram, runScriptOn } from "../system.ts";

export interface Screen {
  code: number;
  screen: string;
}

export type Answer = readonly [promptPattern: string, text: string];

export const typeOn = (node: string, line: string, answers: readonly Answer[] = []): Promise<Screen> =>
  runScriptOn<Screen>(node, "terminal.mjs", [`cd; ${line}`, JSON.stringify(answers)]);

export async function typeHere(line: string): Promise<Screen> {
  const program = join(import.meta.dirname, "../client/terminal.mjs");
  return JSON.parse(await expectSuccess(runProgram(process.execPath, [program, line, "[]"]))) as Screen;
}
