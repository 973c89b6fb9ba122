/** A link that stands as a text of its own: the name of something in a table, a way to go on. */
import { clsx } from "clsx";
import type { ComponentProps } from "react";
import { Link } from "./link.tsx";

export function TextLink({ className, ...props }: ComponentProps<typeof Link>) {
  return <Link {...props} className={clsx("font-medium text-active hover:underline", className)} />;
}
