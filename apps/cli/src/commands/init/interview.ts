/** The questions of `bulkhead init`. Core checks the answers, and writes the fleet file. */

import { machinesNamed, machinesOf } from "@bulkhead/core/draft/machines";
import { shellWord } from "@bulkhead/core/fleet";
import {
  type Answers,
  canFenceWith,
  clustersFor,
  type FencingAnswers,
  fenceForms,
  fenceKinds,
  fenceQuestions,
  fenceTestText,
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
  subnetHint,
  suggestMachines,
  surveyOf,
  tierOf,
  typedAddress,
  whyUnsuited,
} from "@bulkhead/core/proposal";
import { readFleetData, withFleetData } from "@bulkhead/spec/document";
import type { Api } from "../../connect.ts";
import { Failure } from "../../failure.ts";
import type { Dialog } from "./dialog.ts";

interface Tools {
  api: Api;
  dialog: Dialog;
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
    const { file, secret } = await askForService(tools, site);
    site = { ...site, file, machines: machinesOf(nodes, { draft: file, deployed }) };
    if (secret) secrets.push(secret);
  } while (await dialog.confirm("\nAdd another service?", likelyKind(site) !== undefined));
  return { yaml: withFleetData(yaml, site.file), secrets };
}

async function askForService(tools: Tools, site: Site): Promise<Proposal> {
  const { api, dialog } = tools;
  const kind = await dialog.choose("What is it?", serviceKinds, likelyKind(site));
  const suggested: Answers = { kind, ...suggestMachines(site, kind), address: "", unit: "", fencing: null };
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
    surveys = await api.nodes.survey.query({ names, address: typedAddress(answers.address) });
    const result = proposeService({ ...site, surveys }, answers);
    if ("answer" in result && asked.has(result.answer)) {
      dialog.object(result.message);
      // A rejected answer must not become the default.
      Object.assign(answers, { [result.answer]: suggested[result.answer] });
      next = result.answer;
    } else if (needsWitness(site, answers) && !asked.has("witness")) next = "witness";
    else if ("answer" in result) next = result.answer;
    else if (needsFencing(site, answers) && !asked.has("fencing")) next = "fencing";
    else return result;
  }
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
  address: async ({ dialog }, site, { machines }) => ({
    address: await dialog.ask(
      `${subnetHint(machinesNamed(site.machines, machines))}\nWhich free address should clients connect to?`,
    ),
  }),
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
