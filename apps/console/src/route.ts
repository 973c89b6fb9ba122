/** What the frame of all pages needs to know of one. */
import type { FunctionComponent } from "react";

interface Framing {
  title: string;
  /** Shown without the rail and the live picture, which need a session. */
  isBare?: boolean;
}

export type Route = FunctionComponent & Framing;

export const route = (page: FunctionComponent, framing: Framing): Route => Object.assign(page, framing);
