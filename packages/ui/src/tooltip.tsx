/** An explanation behind an icon. It doesn't use Base UI, whose positioning code would double the size of the overview. */
import { Info } from "lucide-react";
import { type ReactNode, useEffect, useId, useRef, useState } from "react";

interface TooltipProps {
  /** The button's accessible name. */
  label: string;
  children: ReactNode;
}

/**
 * Opens on hover, on keyboard focus and on a tap. The text lies below the nearest positioned ancestor, and is no wider than it, so
 * it stays on a phone's screen wherever the icon is.
 */
export function Tooltip({ label, children }: TooltipProps) {
  const id = useId();
  const root = useRef<HTMLSpanElement>(null);
  const [isOpen, setOpen] = useState(false);
  useEffect(() => {
    if (!isOpen) return;
    const listeners = new AbortController();
    const { signal } = listeners;
    addEventListener("keydown", ({ key }) => key === "Escape" && setOpen(false), { signal });
    // Safari doesn't focus a tapped button, so a tap elsewhere causes no blur.
    addEventListener(
      "pointerdown",
      ({ target }) => root.current?.contains(target as Node) || setOpen(false),
      { signal },
    );
    return () => listeners.abort();
  }, [isOpen]);
  return (
    <span
      ref={root}
      className="inline-flex self-center"
      onPointerEnter={({ pointerType }) => pointerType === "mouse" && setOpen(true)}
      onPointerLeave={({ pointerType }) => pointerType === "mouse" && setOpen(false)}
    >
      <button
        type="button"
        aria-label={label}
        aria-describedby={id}
        onClick={() => setOpen(true)}
        onFocus={() => setOpen(true)}
        onBlur={() => setOpen(false)}
        className="-m-1.5 grid size-7 place-items-center text-muted hover:text-text"
      >
        <Info aria-hidden className="size-3.5" />
      </button>
      <span
        id={id}
        role="tooltip"
        hidden={!isOpen}
        className="absolute top-full left-0 z-30 w-80 max-w-full rounded-md bg-surface px-3 py-2 text-left text-dense font-normal text-text shadow-(--shadow)"
      >
        {children}
      </span>
    </span>
  );
}
