/** The pages of Settings. */

import { clustersText, type Permission, roles } from "@bulkhead/core/people";
import { LoadingSkeleton, Page, Section, SummaryList } from "@bulkhead/ui/page.tsx";
import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { useTRPC } from "../api/trpc.ts";
import { useDenialReason, useHasPermission, useMe } from "../auth/role.ts";
import { useSearchParams } from "../navigation.ts";
import { settingsPages, settingsPath } from "../paths.ts";
import { contrastOptions, themeOptions, useContrast, useTheme } from "../shell/theme.ts";
import { ViewTabs } from "../shell/view-tabs.tsx";
import { Contacts } from "./contacts.tsx";
import { Controllers } from "./controllers.tsx";
import { Factors } from "./factors.tsx";
import { OneTimeCredentials } from "./one-time-credentials.tsx";
import { Password } from "./password.tsx";
import { SecretList } from "./secret-list.tsx";
import { SegmentedControl } from "./segmented-control.tsx";
import { SignIn } from "./sign-in.tsx";
import { Tokens } from "./tokens.tsx";
import { Users } from "./users.tsx";

const sections = [
  {
    page: "users",
    title: "Users",
    note: "Revoking a user's access also revokes their sessions, API tokens, links and enrollment tokens.",
    needs: "people",
    Content: Users,
  },
  {
    page: "users",
    title: "One-time links and enrollment tokens",
    note: "Issued but not used yet. Each is revoked if its issuer stops being an admin of the whole fleet.",
    needs: "people",
    Content: OneTimeCredentials,
  },
  {
    page: "sign-in",
    title: "Sign-in",
    note: "With single sign-on, the provider handles the second factor. API tokens don't need one.",
    needs: "people",
    Content: SignIn,
  },
  {
    page: "tokens",
    title: "API tokens",
    note: "For the CLI and scripts. A token has the permissions of its role until it expires.",
    needs: "people",
    Content: Tokens,
  },
  {
    page: "secrets",
    title: "Secrets",
    note: "Passwords and keys that the fleet file refers to by name.",
    needs: "deploy",
    Content: SecretList,
  },
  {
    page: "contacts",
    title: "Contact points",
    note: "Where notifications are sent when an incident opens or is resolved.",
    needs: "sendAlerts",
    Content: Contacts,
  },
] as const;

export function SettingsPage() {
  const wanted = useSearchParams().get("page");
  const here = settingsPages.find(({ id }) => id === wanted)?.id ?? "profile";
  const tabs = settingsPages.map((tab) => ({ ...tab, href: settingsPath(tab.id) }));
  return (
    <Page title="Settings">
      <ViewTabs label="Settings pages" tabs={tabs} here={here} />
      {here === "profile" ? <Profile /> : null}
      {here === "controller" ? <Controllers /> : null}
      {sections.map(({ page, needs, Content, ...heading }) =>
        page === here ? (
          <Section key={heading.title} {...heading}>
            <RequirePermission needs={needs}>
              <Content />
            </RequirePermission>
          </Section>
        ) : null,
      )}
    </Page>
  );
}

function Profile() {
  const me = useMe();
  const factors = useQuery(useTRPC().session.factors.queryOptions()).data;
  const [theme, setTheme] = useTheme();
  const [contrast, setContrast] = useContrast();
  return (
    <>
      <Section title="Profile">
        <SummaryList
          items={[
            { term: "Name", value: me?.name ?? "–" },
            { term: "Role", value: me ? roles[me.role].title : "–" },
            { term: "Clusters", value: me ? clustersText(me) : "–" },
            { term: "Account managed by", value: me && factors ? (factors.provider ?? "Bulkhead") : "–" },
          ]}
        />
      </Section>
      {me && factors?.provider === null ? (
        <>
          <Section title="Password">
            <Password />
          </Section>
          <Section
            title="Second factor"
            note="Required when you sign in, and again before you stop a service or change who has access."
          >
            <Factors {...factors} />
          </Section>
        </>
      ) : null}
      <Section title="Appearance" note="Stored in this browser.">
        <div className="flex flex-wrap gap-x-10 gap-y-4">
          <SegmentedControl label="Theme" value={theme} onChange={setTheme} options={themeOptions} />
          <SegmentedControl
            label="Contrast"
            value={contrast}
            onChange={setContrast}
            options={contrastOptions}
          />
        </div>
      </Section>
    </>
  );
}

function RequirePermission({ needs, children }: { needs: Permission; children: ReactNode }) {
  const forbidden = useDenialReason(needs);
  if (useHasPermission(needs)) return children;
  return forbidden ? <p className="text-muted">{forbidden}</p> : <LoadingSkeleton />;
}
