/** Click-to-copy components for addresses, IDs, hashes and commands. */
import { Check, Copy } from "lucide-react";
import { useEffect, useState } from "react";
import { cn } from "./cn.ts";

const copiedFeedbackMs = 1500;

/** Copies text. Falls back to a temporary textarea, because the Clipboard API needs a secure context. */
async function copyText(text: string): Promise<void> {
  if (navigator.clipboard && window.isSecureContext) return navigator.clipboard.writeText(text);
  const field = document.createElement("textarea");
  field.value = text;
  field.style.position = "fixed";
  document.body.append(field);
  field.select();
  document.execCommand("copy");
  field.remove();
}

function useCopied(): [boolean, (text: string) => void] {
  const [copied, setCopied] = useState(false);
  useEffect(() => {
    if (!copied) return;
    const timer = setTimeout(() => setCopied(false), copiedFeedbackMs);
    return () => clearTimeout(timer);
  }, [copied]);
  return [copied, (text) => void copyText(text).then(() => setCopied(true))];
}

/** A short monospace value that is copied on click. */
export function CopyValue({ value, shown }: { value: string; shown?: string }) {
  const [copied, copy] = useCopied();
  return (
    <button
      type="button"
      onClick={() => copy(value)}
      title={copied ? "Copied" : `Copy ${value}`}
      className="group inline-flex max-w-full items-center gap-1 rounded-sm font-mono text-[0.93em] hover:text-active"
    >
      <span className="truncate">{shown ?? value}</span>
      {copied ? (
        <Check aria-hidden className="size-3 shrink-0 text-ok-text" />
      ) : (
        <Copy
          aria-hidden
          className="size-3 shrink-0 opacity-0 transition-opacity group-hover:opacity-60 group-focus-visible:opacity-60"
        />
      )}
      <span className="sr-only">{copied ? "copied" : "copy"}</span>
    </button>
  );
}

/** A copyable command or snippet. Lines don't wrap after an option's dashes. `label` is the accessible name. */
export function CopyBlock({ text, label, className }: { text: string; label: string; className?: string }) {
  const [copied, copy] = useCopied();
  return (
    <div className={cn("group relative min-w-0 rounded-md border bg-sunken", className)}>
      <pre
        aria-label={label}
        className="overflow-x-auto py-2.5 pr-20 pl-3 font-mono text-[12.5px] leading-5 whitespace-pre-wrap [overflow-wrap:anywhere]"
      >
        {text.split(/(\S*-\S*)/).map((part, i) =>
          i % 2 === 0 ? (
            part
          ) : (
            // biome-ignore lint/suspicious/noArrayIndexKey: text fragments are identified only by their position.
            <span key={i} className="inline-block max-w-full">
              {part}
            </span>
          ),
        )}
      </pre>
      <button
        type="button"
        onClick={() => copy(text)}
        className="absolute top-1.5 right-1.5 inline-flex h-7 items-center gap-1 rounded-md border bg-surface px-2 text-[12px] text-muted hover:text-text"
      >
        {copied ? (
          <Check aria-hidden className="size-3.5 text-ok-text" />
        ) : (
          <Copy aria-hidden className="size-3.5" />
        )}
        <span aria-live="polite">{copied ? "Copied" : "Copy"}</span>
      </button>
    </div>
  );
}
