"use client";
/** Settings: people, API tokens, contact points, who I am, how it looks. */
import { clustersText, type Permission, roles } from "@bulkhead/core/people";
import { Facts, Page, Section, Waiting } from "@bulkhead/ui/page.tsx";
import type { ReactNode } from "react";
import { useMay, useMe, useRoleBlock } from "../auth/role.ts";
import { contrastOptions, themeOptions, useContrast, useTheme } from "../shell/theme.ts";
import { Choice } from "./choice.tsx";
import { Contacts } from "./contacts.tsx";
import { Password } from "./password.tsx";
import { People } from "./people.tsx";
import { Tokens } from "./tokens.tsx";

export function SettingsPage() {
  const me = useMe();
  const [theme, setTheme] = useTheme();
  const [contrast, setContrast] = useContrast();
  return (
    <Page title="Settings">
      <Section
        title="People"
        note="Who may sign in. Ending a person's access also ends their sessions and API tokens."
      >
        <ForRole needs="people">
          <People />
        </ForRole>
      </Section>
      <Section
        title="API tokens"
        note="For the command line and scripts. A token has the permissions of its role until it expires."
      >
        <ForRole needs="people">
          <Tokens />
        </ForRole>
      </Section>
      <Section title="Contact points" note="Who is told when an incident begins and ends.">
        <ForRole needs="sendAlerts">
          <Contacts />
        </ForRole>
      </Section>
      <Section title="Profile">
        <Facts
          items={[
            { term: "Name", value: me?.name ?? "–" },
            { term: "Role", value: me ? roles[me.role].title : "–" },
            { term: "Clusters", value: me ? clustersText(me) : "–" },
            { term: "Signed in by", value: me?.kind === "token" ? "API token" : "e-mail and password" },
          ]}
        />
      </Section>
      <Section title="Password">
        <Password />
      </Section>
      <Section title="Appearance" note="Stored in this browser.">
        <div className="flex flex-wrap gap-x-10 gap-y-4">
          <Choice label="Theme" value={theme} onChange={setTheme} options={themeOptions} />
          <Choice label="Contrast" value={contrast} onChange={setContrast} options={contrastOptions} />
        </div>
      </Section>
    </Page>
  );
}

function ForRole({ needs, children }: { needs: Permission; children: ReactNode }) {
  const forbidden = useRoleBlock(needs);
  if (useMay(needs)) return children;
  return forbidden ? <p className="text-muted">{forbidden}</p> : <Waiting />;
}
