/** Buttons. A refused act keeps its button: `blockedBy` says why it cannot be pressed. */
import type { VariantProps } from "class-variance-authority";
import type { ComponentProps } from "react";
import { buttonLook } from "./button-look.ts";
import { cn } from "./cn.ts";

export type ButtonProps = ComponentProps<"button"> &
  VariantProps<typeof buttonLook> & {
    /** Why the act is refused now and what would enable it. Shown as tooltip and read out. */
    blockedBy?: string | null | undefined;
  };

/** A `button` that never submits by accident. Blocked ones stay focusable so that the reason can be read. */
export function Button({ look, size, className, blockedBy, onClick, type = "button", ...rest }: ButtonProps) {
  return (
    <button
      {...rest}
      type={type}
      className={cn(buttonLook({ look, size }), className)}
      aria-disabled={blockedBy ? true : undefined}
      title={blockedBy ?? rest.title}
      onClick={blockedBy ? (event) => event.preventDefault() : onClick}
    />
  );
}
