/** The text of the problem that names the hosts whose certificates differ. */
import { type CertificateDifference, escapeControls, formatList } from "../../fleet/index.ts";
import type { ProblemText } from "./text.ts";

const namesMax = 3;

function clauseOf(difference: CertificateDifference): string {
  switch (difference.kind) {
    case "self-signed":
      return "is self-signed";
    case "not-renewed":
      return `was not renewed (expiry date ${new Date(difference.expiresAt).toISOString().slice(0, 10)})`;
    case "untrusted":
      return `does not lead to a public CA (its chain ends at ${difference.authority})`;
    case "other-authority":
      return `has another issuer (its chain ends at ${difference.authority})`;
    case "missing-names": {
      const { names } = difference;
      const more = names.length > namesMax ? [`${names.length - namesMax} more`] : [];
      return `does not cover ${formatList([...names.slice(0, namesMax), ...more])}`;
    }
  }
}

const chainFix = "Use the same CA on all hosts, and give the server the full chain.";
const fixes: Record<CertificateDifference["kind"], string> = {
  "self-signed": "Replace the self-signed certificate with one from the other hosts' CA.",
  "not-renewed": "Renew the certificate, and check why its automatic renewal failed.",
  untrusted: chainFix,
  "other-authority": chainFix,
  "missing-names": "Request a certificate with the same names on all hosts.",
};

export const certificateTexts = {
  "certificate-differs": (args: { service: string; differences: CertificateDifference[] }): ProblemText => {
    const sentences = [...Map.groupBy(args.differences, clauseOf)].map(
      ([clause, own]) =>
        `The certificate on ${formatList(own.map(({ node }) => node))} ${escapeControls(clause)}.`,
    );
    return {
      message: [`The hosts of ${args.service} serve different certificates.`, ...sentences].join(" "),
      fix: [...new Set(args.differences.map(({ kind }) => fixes[kind])), "Then reload the server."].join(" "),
    };
  },
};
