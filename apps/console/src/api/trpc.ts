/** The typed tRPC client: same-origin cookies, batched calls and one event stream for live updates. */
import type { AppRouter } from "@bulkhead/api";
import {
  createTRPCClient,
  httpBatchLink,
  httpLink,
  httpSubscriptionLink,
  splitLink,
  type TRPCClient,
} from "@trpc/client";
import type { inferRouterInputs, inferRouterOutputs } from "@trpc/server";
import { createTRPCContext } from "@trpc/tanstack-react-query";
import superjson from "superjson";
import { reauthenticationLink } from "./reauthentication-link.ts";
import { singleFlightLink } from "./single-flight-link.ts";

export const { TRPCProvider, useTRPC, useTRPCClient } = createTRPCContext<AppRouter>();

export type Inputs = inferRouterInputs<AppRouter>;
export type Outputs = inferRouterOutputs<AppRouter>;

const url = "/trpc";
/** Asking the agents can take seconds, and would hold up the rest of a batch. */
const askingAgents = /^(doctor\.report$|nodes\.usage$|databases\.)/;

/** Creates the client, once per page load. */
export function makeClient() {
  const client: TRPCClient<AppRouter> = createTRPCClient<AppRouter>({
    links: [
      singleFlightLink,
      reauthenticationLink(() => client),
      splitLink({
        condition: (operation) => operation.type === "subscription",
        true: httpSubscriptionLink({ url, transformer: superjson }),
        false: splitLink({
          condition: ({ path }) => askingAgents.test(path),
          true: httpLink({ url, transformer: superjson }),
          false: httpBatchLink({ url, transformer: superjson }),
        }),
      }),
    ],
  });
  return client;
}
