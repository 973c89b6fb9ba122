import { expect, it } from "vitest";
import { escapeControls } from "./control-characters.ts";

const hostile = "a\n\r\t\0\x1b[2J\x7f\x9b\u2028\u202e\u2066z";

it("escapes everything that moves the cursor or reorders text, and nothing else", () => {
  expect(escapeControls(hostile)).toBe(String.raw`a\n\r\t\u0000\u001b[2J\u007f\u009b\u2028\u202e\u2066z`);
  expect(escapeControls("a\nb\r", "\n")).toBe("a\nb\\r");
  const plain = "Zoë 東京 👩‍💻 CORP\\backup";
  expect(escapeControls(plain)).toBe(plain);
});

it("keeps the value of a JSON document", () => {
  expect(JSON.parse(escapeControls(JSON.stringify({ hostile }, null, 2), "\n"))).toEqual({ hostile });
});
