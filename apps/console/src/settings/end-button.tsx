/** Ends something of a list in two presses: the second one names what ends. */
import { Button } from "@bulkhead/ui/button.tsx";
import { useState } from "react";

interface EndButtonProps {
  /** Of the first press. */
  label: string;
  name: string;
  onEnd: () => void;
}

export function EndButton({ label, name, onEnd }: EndButtonProps) {
  const [asked, setAsked] = useState(false);
  if (!asked)
    return (
      <Button look="quiet" size="sm" onClick={() => setAsked(true)}>
        {label}
      </Button>
    );
  return (
    <Button look="danger" size="sm" onClick={onEnd} onBlur={() => setAsked(false)} autoFocus>
      {label}: {name}
    </Button>
  );
}
