/** `bulkhead alerts`: manages and tests contact points. Options are generated from each kind's fields. */

import type { ContactTest, ContactView } from "@bulkhead/api";
import {
  type ContactField,
  type ContactKind,
  contactKinds,
  fieldsOf,
  getsIncidents,
  subjectsOf,
} from "@bulkhead/core/contacts";
import { inSentence, shellWord } from "@bulkhead/core/fleet";
import { readLimited } from "@bulkhead/runtime/user-input";
import { type Command, Option } from "commander";
import { print, table, timeText } from "../output.ts";
import type { Session } from "../session.ts";

export function addAlerts(program: Command, session: Session): void {
  const alerts = program
    .command("alerts")
    .description("list the contact points that receive incident notifications");
  alerts.action(async () => print(session.json(), await session.api().alerts.contacts.query(), listText));
  addKindCommands(alerts, session);
  alerts
    .command("test")
    .description("send a test message to a contact point and show the server's response")
    .argument("<name>")
    .action(async (name: string) => {
      const result = await session.api().alerts.testContact.mutate({ name });
      if (!result.hasArrived) process.exitCode = 1;
      print(session.json(), result, testText);
    });
  alerts
    .command("remove")
    .description("remove a contact point")
    .argument("<name>")
    .action(async (name: string) => {
      const done = await session.api().alerts.removeContact.mutate({ name });
      print(session.json(), done, ({ removed }) => `Removed contact point ${removed}.`);
    });
}

/** Adds one subcommand per kind, such as `alerts add mail NAME`. */
function addKindCommands(alerts: Command, session: Session): void {
  const add = alerts.command("add").description("add or update a contact point");
  for (const [kind, { text }] of Object.entries(contactKinds) as [ContactKind, { text: string }][]) {
    const command = add.command(kind).description(text).argument("<name>");
    for (const field of fieldsOf(kind)) command.addOption(fieldOption(field));
    if (getsIncidents({ kind })) command.option("--errors-only", "do not send warnings", false);
    command.option("--replace", "replace a contact point of this name that has another kind or destination");
    command.action(
      async (
        name: string,
        { errorsOnly, replace, ...options }: RawOptions & { errorsOnly?: boolean; replace?: true },
      ) => {
        const settings = Object.fromEntries(
          fieldsOf(kind).flatMap((field) => readFieldValue(field, options)),
        );
        const least = errorsOnly ? "error" : "warn";
        const contact = await session
          .api()
          .alerts.setContact.mutate({ name, kind, least, settings, replace });
        print(session.json(), contact, () =>
          [
            `${name} will ${getsIncidents(contact) ? "be notified of incidents" : "get a request every minute"}. To test it, run: bulkhead alerts test ${shellWord(name)}`,
            ...warningLines(contact),
          ].join("\n"),
        );
      },
    );
  }
}

type RawOptions = Record<string, unknown>;

/** Secrets are read from files to keep them out of the process list and the shell history. */
function fieldOption({
  name,
  title,
  help,
  isSecret,
  isLong,
  isRequired,
  choices,
  fallback,
}: ContactField): Option {
  const flags = isSecret ? `--${name}-file <file>` : `--${name} <${isLong ? "file" : name}>`;
  const option = new Option(flags, isSecret ? `file containing the ${inSentence(title)}` : help);
  if (choices) option.choices(choices).default(fallback);
  return option.makeOptionMandatory(isRequired && !isSecret);
}

function readFieldValue({ name, isSecret, isLong }: ContactField, options: RawOptions): [string, string][] {
  const value = options[isSecret ? `${name}File` : name];
  if (typeof value !== "string") return [];
  return [[name, isSecret || isLong ? readLimited(value) : value]];
}

function listText(contacts: readonly ContactView[]): string {
  if (contacts.length === 0) return "No contact points yet. To add one, see: bulkhead alerts add mail --help";
  const rows = contacts.map(({ name, kind, settings, least, state, failing }) => [
    name,
    kind,
    settings["to"] ?? "(secret)",
    subjectsOf({ kind, least }),
    failing ? `failing since ${timeText(failing.since)}: ${failing.why}` : state,
  ]);
  return [
    table(["contact point", "kind", "to", "notified of", "state"], rows),
    ...contacts.flatMap(warningLines),
  ].join("\n");
}

function warningLines({ name, warning }: ContactView): string[] {
  return warning ? [`Warning for ${name}: ${warning}`] : [];
}

function testText({ hasArrived, answer }: ContactTest): string {
  return hasArrived ? `Test message delivered: ${answer}` : `Test message not delivered: ${answer}`;
}
