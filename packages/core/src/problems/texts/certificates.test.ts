/** The text about differing certificates quotes what the hosts have sent. */
import { expect, it } from "vitest";
import { certificateTexts } from "./certificates.ts";

it("has one sentence per difference, and no control characters", () => {
  const { message } = certificateTexts["certificate-differs"]({
    service: "web/site",
    differences: [
      { node: "web-1", kind: "self-signed" },
      { node: "web-2", kind: "self-signed" },
      { node: "web-3", kind: "untrusted", authority: "Odd\u001b[2J" },
    ],
  });
  expect(message).toContain(
    "The certificate on web-1 and web-2 is self-signed. The certificate on web-3 does not",
  );
  expect(message).not.toContain("\u001b");
});
