/** Old exports verify only if the mapping never changes. The samples were validated as described in docs/reference/audit-format.md. */
import { hash } from "node:crypto";
import { expect, it } from "vitest";
import { auditOutcomes, genesisHash, linkEvents, targetRow } from "./index.ts";

const actions =
  `session.sign-in session.sign-out setup.complete people.join session.change-password people.new-password people.reset-password
  people.end people.set-role plan.create token.create node.create-token node.enrol audit.export deployment.apply nodes.update alerts.set-contact
  audit.send-to token.revoke node.revoke alerts.remove-contact audit.stop-sending wlbs.drainstop`.split(
    /\s+/,
  );

it("maps each activity, outcome and actor kind exactly as in the validated samples", async () => {
  const events = actions.map((action, index) => ({
    at: 1_795_000_000_000 + index,
    actor: { kind: (["user", "token", "node", "system"] as const)[index % 4]!, id: "u1", name: 'Zoë "Z"\n' },
    action,
    object: { kind: "thing", name: "web-2" },
    outcome: auditOutcomes[index % 3]!,
    detail: { from: ["192.0.2.1", "2001:db8::1", "viewer"][index % 3] },
  }));
  const records = linkEvents(events, { seq: 0, hash: genesisHash }, (text) => hash("sha256", text));
  await expect(records.map((record) => `${targetRow("ocsf", record)}\n`).join("")).toMatchFileSnapshot(
    "testdata/samples.ocsf.ndjson",
  );
});
