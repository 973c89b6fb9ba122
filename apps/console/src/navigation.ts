/** Reads and changes the page's address without loading the console again. */
import Router, { useRouter } from "next/router";
import { useMemo } from "react";

export function goTo(path: string): void {
  void Router.push(path);
}

/** Another query for the same page, without a step in the browser's history. */
export function replaceAddress(path: string): void {
  // The router changes the address a moment later, and somebody may press again before that.
  history.replaceState(history.state, "", path);
  void Router.replace(path, undefined, { shallow: true, scroll: false });
}

export function useSearchParams(): URLSearchParams {
  const { asPath } = useRouter();
  return useMemo(() => new URL(asPath, location.origin).searchParams, [asPath]);
}
