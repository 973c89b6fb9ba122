/** Data and toast providers for every page. An expired session redirects to sign-in and back. */
import { ToastArea } from "@bulkhead/ui/toast-area.tsx";
import { MutationCache, QueryCache, QueryClient, QueryClientProvider } from "@tanstack/react-query";
import { type ReactNode, useState } from "react";
import { isSignedOut } from "../auth-flow/session-change.ts";
import { signInPath } from "../paths.ts";
import { removeSecretDrafts } from "../stored-drafts.ts";
import { isRefusedBy, toApiError } from "./errors.ts";
import { makeClient, TRPCProvider } from "./trpc.ts";

const staleMs = 5_000;

/** Redirects to sign-in or second-factor setup if the error calls for it. Other errors are shown inline. */
export function redirectIfSignedOut(error: unknown): void {
  if (isRefusedBy(error, "B-second-factor"))
    return location.assign(`/second-factor?next=${encodeURIComponent(location.pathname + location.search)}`);
  if (
    !toApiError(error).signedOut ||
    location.pathname.startsWith("/sign-in") ||
    location.pathname.startsWith("/setup")
  )
    return;
  void isSignedOut().then(async (hasExpired) => {
    if (!hasExpired) return;
    await removeSecretDrafts().finally(() =>
      location.assign(signInPath(`${location.pathname}${location.search}`)),
    );
  });
}

function makeQueryClient(): QueryClient {
  return new QueryClient({
    queryCache: new QueryCache({ onError: redirectIfSignedOut }),
    mutationCache: new MutationCache({ onError: redirectIfSignedOut }),
    defaultOptions: {
      queries: {
        staleTime: staleMs,
        retry: (failures, error) => failures < 3 && toApiError(error).unreachable,
      },
    },
  });
}

export function Providers({ children }: { children: ReactNode }) {
  const [queryClient] = useState(makeQueryClient);
  const [client] = useState(makeClient);
  return (
    <QueryClientProvider client={queryClient}>
      <TRPCProvider trpcClient={client} queryClient={queryClient}>
        <ToastArea>{children}</ToastArea>
      </TRPCProvider>
    </QueryClientProvider>
  );
}
