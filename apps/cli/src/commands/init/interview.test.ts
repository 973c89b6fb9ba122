/** The questions of `bulkhead init`, as a person answers them. */
import { servingSite } from "@bulkhead/core/proposal/testing/site";
import { expect, it } from "vitest";
import type { Api } from "../../connect.ts";
import type { Dialog } from "./dialog.ts";
import { interview } from "./interview.ts";
import { type SiteFlags, SiteQuestions } from "./sites.ts";

const nodes = [1, 2].map((number) => ({
  name: `web-${number}`,
  online: true,
  role: null,
  cluster: null,
  addresses: [{ interface: "eth0", address: `10.77.0.${number}`, prefixLength: 24 }],
}));

interface Run {
  flags?: SiteFlags;
  isTerminal?: boolean;
  /** What each host finds behind its web server. */
  upstreams?: string[][];
  /** The hosts' answers to each try of the URL. */
  visits?: Parameters<typeof servingSite>[1][];
}

async function answer(
  typed: string[],
  { flags = {}, isTerminal = false, visits = [], upstreams = [] }: Run = {},
) {
  const asked: string[] = [];
  const said: string[] = [];
  const dialog = {
    choose: async () => "website",
    confirm: async (question: string) => !question.includes("another service") && typed.shift() === "y",
    say: (text: string) => said.push(text),
    object: (message: string) => asked.push(message),
    async ask(question: string, suggestion = "") {
      asked.push(`${question.split("\n").at(-1)} [${suggestion}]`);
      return typed.shift() || suggestion;
    },
  } as unknown as Dialog;
  const api = {
    nodes: {
      list: { query: async () => nodes },
      survey: {
        query: async ({ url }: { url?: string }) =>
          servingSite({}, url ? visits.shift() : {}).surveys.map((each, at) =>
            "survey" in each ? { ...each, survey: { ...each.survey, upstreamUnits: upstreams[at] } } : each,
          ),
      },
    },
  } as unknown as Api;
  const sites = new SiteQuestions(dialog, flags, isTerminal);
  const { yaml } = await interview(
    { api, dialog, sites, canAsk: isTerminal, isStateless: false },
    "version: 1\n",
  );
  expect(typed).toEqual([]);
  return { asked, said, yaml };
}

const address = "10.77.0.100";

it("offers its own suggestion again after a rejected answer", async () => {
  const { asked } = await answer(["web-1 wbe-2", "", address]);
  expect(asked).toEqual([
    "Which machines? [web-1 web-2]",
    "No machine is enrolled as wbe-2.",
    "Which machines? [web-1 web-2]",
    "Which free address should clients connect to? []",
  ]);
});

it("takes a script's URL and sessions from the flags, and asks nothing new", async () => {
  const { said, yaml } = await answer(["", address], {
    flags: { siteUrl: ["shop.example.org"], sharedSessions: true },
  });
  expect(said).toEqual(
    nodes.map(({ name }) => `  ${name}: https://shop.example.org/home returns status 200 in 200 ms.`),
  );
  expect(yaml).toMatch(/site:.*affinity: none/s);
});

it("tries the URL again after a failure, and offers to replace a static page", async () => {
  const { asked, yaml } = await answer(
    ["", address, "shop.example.org", "", "n", "shop.example.org/home", "n"],
    {
      isTerminal: true,
      visits: [{ status: 502 }, { looksStatic: true }],
    },
  );
  expect(asked.slice(2)).toEqual([
    'URL of the site, or "none": []',
    expect.stringContaining("The check fails on web-1 and web-2."),
    'URL of the site, or "none": [shop.example.org]',
    'URL of the site, or "none": [shop.example.org]',
  ]);
  expect(yaml).toMatch(/site:.*affinity: single/s);
});

it("proposes a rule for each port if the admin gives up on the URL", async () => {
  const { yaml } = await answer(["", address, "shop.example.org", "none", "n"], {
    isTerminal: true,
    visits: [{ status: 502 }],
  });
  expect(yaml).toBe((await answer(["", address])).yaml);
});

it("keeps a visitor on one host without a URL too, unless the hosts share sessions", async () => {
  const affinities = async (typed: string[], run?: Run) =>
    new Set((await answer(typed, run)).yaml.match(/affinity: \w+/g));
  expect(await affinities(["", address])).toEqual(new Set(["affinity: single"]));
  expect(await affinities(["", address], { flags: { sharedSessions: true } })).toEqual(
    new Set(["affinity: none"]),
  );
  expect(await affinities(["", address, "", "y"], { isTerminal: true })).toEqual(new Set(["affinity: none"]));
});

it.each<[SiteFlags, string]>([
  [{ siteUrl: ["ftp://shop"] }, "--site-url: The URL must start"],
  [{ siteUrl: [""] }, "--site-url: Enter a URL"],
  [{ siteUrl: ["a.example.org", "b.example.org"] }, "Each --site-url needs a new website"],
])("refuses %j", async (flags, message) => {
  await expect(answer(["", address], { flags })).rejects.toThrow(message);
});

it("names the unit that all hosts have found behind the web server", async () => {
  const upstreams = [
    ["blog.service", "nginx.service", "shop.service"],
    ["nginx.service", "shop.service"],
  ];
  const { yaml } = await answer(["", address], { upstreams });
  expect(yaml).toMatch(/application:[\s{]+units:[\s[-]+shop.service/);
  expect(yaml).not.toContain("blog");
});

it("asks a person for a unit that was not found, but no script", async () => {
  const upstreams = [[], []];
  expect((await answer(["", address], { upstreams })).yaml).not.toContain("application");
  const { asked, yaml } = await answer(["", address, "none", "ssh", "shop", "n"], {
    upstreams,
    isTerminal: true,
  });
  expect(asked).toContain("Enter the name of a systemd service, such as shop.service.");
  expect(yaml).toMatch(/application:[\s{]+units:[\s[-]+shop/);
});
