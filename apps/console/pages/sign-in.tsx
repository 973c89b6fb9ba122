/** Route: Sign in. */
import { SignInPage } from "../src/auth/sign-in-page.tsx";
import { route } from "../src/route.ts";

export default route(SignInPage, { title: "Sign in", isBare: true });
