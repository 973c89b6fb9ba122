/** Route: Second factor. */
import type { Metadata } from "next";
import { Suspense } from "react";
import { SecondFactorPage } from "../../src/settings/second-factor-page.tsx";

export const metadata: Metadata = { title: "Second factor" };

export default function Route() {
  return (
    <Suspense>
      <SecondFactorPage />
    </Suspense>
  );
}
