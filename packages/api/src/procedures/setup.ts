/** `setup.*`: for who cannot sign in yet. */
import * as z from "zod";
import { emailInput, labelInput } from "../inputs.ts";
import { publicProcedure, refuseInput, router } from "../trpc.ts";

const token = z.string().min(1).max(200);

/** 12 characters: long enough that the rate limit of the sign-in makes guessing hopeless. */
const account = z.object({
  token,
  name: labelInput,
  email: emailInput,
  password: z.string().min(12, "Use at least 12 characters.").max(128),
});

export const setup = router({
  /** True until the first administrator exists; decides between set-up and sign-in page. */
  needed: publicProcedure.query(({ ctx }) => ctx.setup.needed()),

  /** For the button of the sign-in page; null = there is no single sign-on. */
  provider: publicProcedure.query(async ({ ctx }) => {
    const { provider, redirectUri } = await ctx.people.signIn.settings();
    return provider && { name: provider.name, url: new URL("../sso", redirectUri).href };
  }),

  /** What a one-time link is for, before it is used. */
  link: publicProcedure.input(z.object({ token })).query(({ ctx, input }) => ctx.setup.link(input.token)),

  /** Uses a one-time link: of the first start, of an invitation, or for a new password. 422 if refused. */
  complete: publicProcedure.input(account).mutation(async ({ ctx, input }) => {
    const refusal = await ctx.setup.complete(input);
    if (refusal) refuseInput([refusal]);
    return { ok: true };
  }),
});
