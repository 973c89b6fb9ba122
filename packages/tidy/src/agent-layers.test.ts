/** The agent's layers, from what all share to the command line. */
import { expect, it } from "vitest";
import { layered } from "./layers.ts";

const layers = `base machine inspect link modules policy
  systemd logs keepalived patch pools update outside-checks.ts controller-backups.ts
  daemon enrollment commands main.ts`;
const { unplaced, upward } = layered("agents/node/src", layers.split(/\s+/));

it("every file belongs to a layer", () => {
  expect(unplaced).toEqual([]);
});

it("no file imports from a higher layer, not even a type", () => {
  expect(upward, "Move the code down, or pass it in from above.").toEqual([]);
});
