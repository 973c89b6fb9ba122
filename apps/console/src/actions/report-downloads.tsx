/** The links that save a report as HTML or JSON. */
import { buttonVariants } from "@bulkhead/ui/button-variants.ts";
import { Download } from "lucide-react";

export function ReportDownloads({ urlOf }: { urlOf: (kind: "html" | "json") => string }) {
  return (["html", "json"] as const).map((kind) => (
    <a key={kind} href={urlOf(kind)} download className={buttonVariants({ size: "sm" })}>
      <Download aria-hidden /> {kind.toUpperCase()}
    </a>
  ));
}
