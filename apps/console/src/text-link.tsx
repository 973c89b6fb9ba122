/** A link that stands as a text of its own: the name of something in a table, a way to go on. */
import { cn } from "@bulkhead/ui/cn.ts";
import type { ComponentProps } from "react";
import { Link } from "./link.tsx";

export function TextLink({ className, ...props }: ComponentProps<typeof Link>) {
  return <Link {...props} className={cn("font-medium text-active hover:underline", className)} />;
}
