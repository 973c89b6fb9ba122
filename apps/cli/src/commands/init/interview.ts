/** The questions of `bulkhead init`. Core checks the answers, and writes the fleet file. */

import { machinesNamed, machinesOf } from "@bulkhead/core/draft/machines";
import { shellWord } from "@bulkhead/core/fleet";
import {
  type Answers,
  canFenceWith,
  clustersFor,
  databaseSettings,
  type FencingAnswers,
  fenceForms,
  fenceKinds,
  fenceQuestions,
  fenceTestText,
  foundApplication,
  haveWatchdogs,
  idleMachines,
  likelyKind,
  needsFencing,
  needsWitness,
  type Objection,
  type Proposal,
  proposeService,
  type Site,
  serviceKinds,
  siteTrial,
  subnetHint,
  suggestMachines,
  surveyOf,
  tierOf,
  typedAddress,
  urlToTry,
  whyUnsuited,
} from "@bulkhead/core/proposal";
import { readFleetData, withFleetData } from "@bulkhead/spec/document";
import type { Api } from "../../connect.ts";
import { Failure } from "../../failure.ts";
import type { Dialog } from "./dialog.ts";
import type { SiteQuestions } from "./sites.ts";

interface Tools {
  api: Api;
  dialog: Dialog;
  sites: SiteQuestions;
  /** False for piped answers, whose order must not change. */
  canAsk: boolean;
  isStateless: boolean;
}

export async function interview(
  tools: Tools,
  yaml: string,
): Promise<{ yaml: string; secrets: NonNullable<Proposal["secret"]>[] }> {
  const { api, dialog } = tools;
  const nodes = await api.nodes.list.query();
  if (nodes.length === 0)
    throw new Failure(
      "No machine is enrolled. Begin with: bulkhead nodes token --role front=2,postgresql=2,witness",
    );
  const deployed = readFleetData(yaml);
  const machines = machinesOf(nodes, { draft: deployed, deployed });
  let site: Site = {
    file: deployed,
    machines,
    surveys: await api.nodes.survey.query({ names: idleMachines(machines) }),
  };
  for (const { name } of machines.filter(
    (one) => one.roles.length === 0 && surveyOf(site, one.name)?.role === "front",
  ))
    if (clustersFor(site, name).length > 0)
      dialog.say(
        `To add ${name} to a cluster that is already serving, run instead: bulkhead nodes add ${shellWord(name)}`,
      );
  const secrets = [];
  do {
    const proposal = await askForService(tools, site);
    if (proposal === null) continue;
    const { file, secret } = proposal;
    site = { ...site, file, machines: machinesOf(nodes, { draft: file, deployed }) };
    if (secret) secrets.push(secret);
  } while (await dialog.confirm("\nAdd another service?", likelyKind(site) !== undefined));
  if (site.file === deployed) throw new Failure("No service was added. Nothing was applied.");
  tools.sites.finish();
  return { yaml: withFleetData(yaml, site.file), secrets };
}

/** Null if the service cannot be proposed. */
async function askForService(tools: Tools, site: Site): Promise<Proposal | null> {
  const { api, dialog, sites } = tools;
  const kind = await dialog.choose("What is it?", serviceKinds, likelyKind(site));
  const suggested: Answers = {
    kind,
    ...suggestMachines(site, kind),
    address: "",
    url: "",
    sharesSessions: false,
    unit: "",
    isStateless: tools.isStateless,
    fencing: null,
  };
  const answers = { ...suggested };
  const asked = new Set<Objection["answer"]>();
  let next: Objection["answer"] = "machines";
  let { surveys } = site;
  for (;;) {
    Object.assign(answers, await questions[next](tools, { ...site, surveys }, answers));
    asked.add(next);
    const names = machinesNamed(site.machines, [...answers.machines, answers.witness]).map(
      ({ name }) => name,
    );
    const address = typedAddress(answers.address);
    // Without a URL, the earlier surveys still apply.
    if (next !== "url" || answers.url !== "")
      surveys = await api.nodes.survey.query({ names, address, ...(address && urlToTry(answers.url)) });
    const result = proposeService({ ...site, surveys }, answers);
    const trial = siteTrial({ ...site, surveys }, answers);
    if (trial) sites.show(trial);
    if ("answer" in result && asked.has(result.answer)) {
      dialog.object(result.message);
      if (result.answer === "isStateless") return null;
      // A rejected answer must not become the default, except for a URL, whose server the admin may fix.
      if (result.answer !== "url") Object.assign(answers, { [result.answer]: suggested[result.answer] });
      next = result.answer;
    } else if (needsWitness(site, answers) && !asked.has("witness")) next = "witness";
    else if ("answer" in result) next = result.answer;
    else if (needsFencing(site, answers) && !asked.has("fencing")) next = "fencing";
    else if (kind === "website" && !asked.has("url")) next = "url";
    else if (kind !== "website") {
      if (kind === "postgresql")
        showSettings(dialog, databaseSettings({ ...site, surveys }, answers.machines));
      return result;
    } else if (trial && (await sites.wantsOtherPage(trial))) next = "url";
    else {
      const application = await sites.application(foundApplication({ ...site, surveys }, answers));
      const final = proposeService(
        { ...site, surveys },
        { ...answers, ...application, ...(await sites.sessions()) },
      );
      if ("file" in final) return final;
    }
  }
}

function showSettings(dialog: Tools["dialog"], settings: Record<string, string>): void {
  const lines = Object.entries(settings).map(([name, value]) => `\n  ${name}: ${value}`);
  if (lines.length > 0)
    dialog.say(
      `PostgreSQL gets these settings for the machines. You can change them in the fleet file.${lines.join("")}`,
    );
}

type Question = (tools: Tools, site: Site, answers: Answers) => Promise<Partial<Answers>>;

const questions: Record<Objection["answer"], Question> = {
  async machines({ dialog }, site, { kind, machines }) {
    const available = site.machines
      .filter((each) => whyUnsuited(each, tierOf(kind)) === null)
      .map(({ name }) => name);
    if (machines.length === 0) dialog.say(`Available: ${available.join(" ") || "none"}`);
    const typed = await dialog.ask(
      kind === "website" ? "Which machines?" : "Which two machines?",
      machines.join(" "),
    );
    return { machines: typed.split(/[\s,]+/).filter(Boolean) };
  },
  witness: async ({ dialog }, _, { witness }) => ({
    witness: await dialog.ask("Which third machine is their witness?", witness),
  }),
  unit: async ({ dialog }) => ({
    unit: await dialog.ask("Which systemd unit? It must be installed and disabled on both."),
  }),
  async isStateless({ dialog, canAsk }, _, { unit }) {
    if (canAsk)
      return { isStateless: !(await dialog.confirm(`Does ${unit} store data on the machine's disk?`, true)) };
    dialog.say(`If ${unit} stores no data on the machine's disk, pass --stateless.`);
    return {};
  },
  address: async ({ dialog }, site, { machines }) => ({
    address: await dialog.ask(
      `${subnetHint(machinesNamed(site.machines, machines))}\nWhich free address should clients connect to?`,
    ),
  }),
  url: async ({ sites }, _, { url }) => ({ url: await sites.url(url) }),
  fencing: askForFencing,
};

async function askForFencing(
  { api, dialog }: Tools,
  site: Site,
  answers: Answers,
): Promise<Partial<Answers>> {
  const machines = machinesNamed(site.machines, answers.machines);
  const [first = "", second = ""] = machines.map(({ name }) => name);
  const choices = [
    ...fenceKinds.map((kind) => ({
      kind,
      title: fenceForms[kind].title,
      isHidden: !canFenceWith(site, answers.machines, kind),
    })),
    ...(haveWatchdogs(machines) ? [{ kind: "watchdog", title: "Only their watchdogs" } as const] : []),
  ];
  let last = answers.fencing;
  for (;;) {
    const kind: FencingAnswers["kind"] | "watchdog" = await dialog.choose(
      "Before a takeover, a failed node must be reset. What can do that?",
      choices,
      last?.kind,
    );
    if (kind === "watchdog") return { fencing: null };
    const values: Record<string, string> = {};
    for (const { key, title, kind: type } of fenceQuestions(kind, [first, second])) {
      if (type === "flag") values[key] = (await dialog.confirm(`${title}?`, false)) ? "true" : "";
      else
        values[key] = await (type === "password"
          ? dialog.askSecret(`${title}:`)
          : dialog.ask(`${title}:`, last?.values[key]));
    }
    const results = await api.nodes.testFencing.mutate({ nodes: [first, second], fencing: { kind, values } });
    const text = results.map(fenceTestText).join("\n");
    if (results.every(({ works }) => works)) {
      dialog.say(text);
      return { fencing: { kind, values } };
    }
    dialog.object(text);
    last = { kind, values };
  }
}
