/** Opens the dialog of a fix. */
import type { FixAction } from "@bulkhead/core/problems";
import { createContext } from "react";

export const OpenFixContext = createContext<(action: FixAction) => void>(() => {});
