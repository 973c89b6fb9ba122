/** The page of an object that is still loading, or does not exist. */

import { EmptyState, LoadingSkeleton, Page } from "@bulkhead/ui/page.tsx";
import { type ReactNode } from "react";
import { useFleet } from "./live/live-provider.tsx";
import { TextLink } from "./text-link.tsx";

export const servicesLink = <TextLink href="/services">Services</TextLink>;

export function MissingPage(props: { kind: string; name: string | null; breadcrumb?: ReactNode }) {
  const { kind, name, breadcrumb = servicesLink } = props;
  return (
    <Page title={<span className="wrap-anywhere">{name || kind}</span>} breadcrumb={breadcrumb}>
      {useFleet() ? (
        <EmptyState title={`${kind} not found`}>
          It may have been renamed or removed, or be outside your role.
        </EmptyState>
      ) : (
        <LoadingSkeleton />
      )}
    </Page>
  );
}
