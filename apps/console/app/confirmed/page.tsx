/** Route: Confirmation. */
import type { Metadata } from "next";
import { Suspense } from "react";
import { ConfirmedPage } from "../../src/auth/confirmed-page.tsx";

export const metadata: Metadata = { title: "Confirmation" };

export default function Route() {
  return (
    <Suspense>
      <ConfirmedPage />
    </Suspense>
  );
}
