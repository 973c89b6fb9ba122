/** The place of toasts, above all pages. The first page that may show one brings their code, so the others load without it. */
import { createContext, type ReactNode, useState } from "react";

export const FillToastArea = createContext<(toasts: ReactNode) => void>(() => {});

export function ToastArea({ children }: { children: ReactNode }) {
  const [toasts, fill] = useState<ReactNode>(null);
  return (
    <FillToastArea value={fill}>
      {children}
      {toasts}
    </FillToastArea>
  );
}
