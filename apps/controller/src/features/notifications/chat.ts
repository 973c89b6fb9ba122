/** Sends incidents to Slack and Microsoft Teams. Quoted text is never interpreted as markup or as a mention. */
import { type Message, messageThatFits, textThatFits } from "@bulkhead/core/contacts";
import { postJson } from "./post-json.ts";
import type { Sender } from "./send.ts";

type ChatSender = Sender<{ message: Message }>;

/** In characters, after escaping. The footer limit is Slack's; the text limit is well below Slack's and Mattermost's. */
const slackLimits = { text: 7_000, footer: 300 };
const slackColors = { error: "#c62828", warn: "#d98200", over: "#2e7d32" };

/** Uses an attachment, because Slack-compatible servers (Mattermost, Rocket.Chat) also display those. */
export const slack: ChatSender = (contact, { message }, signal) => {
  const textOf = ({ paragraphs }: Message) => escaped(paragraphs.join("\n\n"));
  const { state, title, facts, url } = message;
  const attachment = {
    color: slackColors[state],
    fallback: escaped(title),
    title: escaped(title),
    ...(url === null ? {} : { title_link: url }),
    text: textOf(messageThatFits(message, (part) => textOf(part).length <= slackLimits.text)),
    footer: escaped(textThatFits(facts.join(" · "), (text) => escaped(text).length <= slackLimits.footer)),
    mrkdwn_in: [],
  };
  return postJson(contact, { body: JSON.stringify({ attachments: [attachment] }) }, signal);
};

/** Without escaping, `<!channel>` in a message would notify the whole channel. */
function escaped(text: string): string {
  return text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;");
}

/** Teams rejects messages over 28 KB, but only after the workflow has accepted the request. The margin is for Teams' envelope. */
const teamsMaxBytes = 27_000;
const teamsColors = { error: "attention", warn: "warning", over: "good" };

/** Sends an adaptive card to the workflow "When a Teams webhook request is received". It uses text runs, which Teams does not parse as markup. */
export const teams: ChatSender = (contact, { message }, signal) => {
  // Microsoft does not document the encoding that the limit applies to, so the card must fit in both.
  const fits = (part: Message) =>
    (["utf8", "utf16le"] as const).every(
      (encoding) => Buffer.byteLength(teamsRequest(part), encoding) <= teamsMaxBytes,
    );
  return postJson(contact, { body: teamsRequest(messageThatFits(message, fits)) }, signal);
};

function teamsRequest(message: Message): string {
  const content = {
    $schema: "http://adaptivecards.io/schemas/adaptive-card.json",
    type: "AdaptiveCard",
    version: "1.4",
    body: teamsBody(message),
    ...(message.url === null
      ? {}
      : { actions: [{ type: "Action.OpenUrl", title: "Open in Bulkhead", url: message.url }] }),
  };
  const attachments = [{ contentType: "application/vnd.microsoft.card.adaptive", contentUrl: null, content }];
  return JSON.stringify({ type: "message", attachments });
}

function teamsBody({ state, title, paragraphs, facts }: Message) {
  const line = (text: string, look: Record<string, unknown> = {}) => ({
    type: "RichTextBlock",
    inlines: [{ type: "TextRun", text, ...look }],
  });
  return [
    line(title, { weight: "bolder", color: teamsColors[state] }),
    ...paragraphs.map((text) => line(text)),
    ...facts.map((text) => line(text, { isSubtle: true, size: "small" })),
  ];
}
