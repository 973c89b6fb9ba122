/** A link that fetches its page when somebody points at it. With Next's own, the overview would load all pages that it leads to. */
import NextLink from "next/link";
import type { ComponentProps } from "react";

export function Link(props: ComponentProps<typeof NextLink>) {
  return <NextLink prefetch={false} {...props} />;
}
