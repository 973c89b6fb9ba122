/** No procedure answers invalid input in the words of its validator. */
import { expect, it } from "vitest";
import { callOperation } from "./json/call.ts";
import { operations } from "./json/operations.ts";
import { admin, memoryContext } from "./testing/memory-context.ts";

const validatorText = /Too (small|big)|Invalid [a-zA-Z]+\b|expected|received|Unrecognized/;
const wrongValues = [undefined, "", "   ", "x".repeat(5_000), -1, 1e20, 0.5, true, [], [""], {}];

async function answerTo(name: string, input: object): Promise<{ message: string; issues?: object[] } | null> {
  const operation = operations.find((one) => one.name === name);
  if (!operation) throw new Error(`${name} is no operation`);
  const request = { query: new URLSearchParams(), body: JSON.stringify(input), signal: AbortSignal.abort() };
  const { status, body } = await callOperation(operation, {
    ...request,
    context: async () => memoryContext(admin),
  });
  return status === 400 ? JSON.parse(body) : null;
}

it.each(operations.map((operation) => [operation.name, operation] as const))(
  "%s",
  async (name, operation) => {
    const fields = Object.keys(operation.inputSchema().properties ?? {});
    for (const value of fields.length > 0 ? wrongValues : []) {
      const answer = await answerTo(name, Object.fromEntries(fields.map((field) => [field, value])));
      expect(answer?.message ?? "").not.toMatch(validatorText);
    }
  },
);

it("says what to enter, once per field, and keeps a schema's own message", async () => {
  expect(await answerTo("work.begin", { name: "a b", reason: " ", forMs: 1 })).toMatchObject({
    issues: [
      { path: "name", message: expect.stringMatching(/^Enter a name without spaces/) },
      { path: "reason", message: "This field is required." },
      { path: "forMs", message: "Enter at least 60,000." },
    ],
  });
  expect((await answerTo("tokens.create", { name: "x".repeat(101), role: "king" }))?.message).toMatch(
    /^name: Enter at most 100 characters\.\nrole: Choose one of: .*admin/,
  );
});
