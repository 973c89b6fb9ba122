/** Why the command in an open dialog must no longer be sent, for example because another admin was faster. */
import { createContext } from "react";

export const ObstacleContext = createContext<string | null>(null);
