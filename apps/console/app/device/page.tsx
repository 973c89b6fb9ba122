/** Route: Sign in the command line. */
import type { Metadata } from "next";
import { Suspense } from "react";
import { DevicePage } from "../../src/auth/device-page.tsx";

export const metadata: Metadata = { title: "Sign in the command line" };

export default function Route() {
  return (
    <Suspense>
      <DevicePage />
    </Suspense>
  );
}
