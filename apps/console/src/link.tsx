"use client";
/** A link that fetches its page when somebody points at it. With Next's own, the overview would load all pages that it leads to. */
import NextLink from "next/link";
import { type ComponentProps, useState } from "react";

export function Link(props: ComponentProps<typeof NextLink>) {
  const [isMeant, setMeant] = useState(false);
  const mean = () => setMeant(true);
  return <NextLink prefetch={isMeant ? null : false} onPointerEnter={mean} onFocus={mean} {...props} />;
}
