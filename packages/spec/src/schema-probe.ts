/** Health probes of port rules, as the fleet file writes them. */
import { probeFields } from "@bulkhead/core/wlbs";
import * as z from "zod";
import { own, shapeOf } from "./field-schema.ts";
import { absolutePath } from "./schema-parts.ts";

const common = {
  ...shapeOf(probeFields),
  ...own(probeFields, { timeoutMs: z.int().min(50).max(60_000).optional() }),
};

const timeoutFits = (probe: { periodMs: number; timeoutMs?: number | undefined }) =>
  probe.timeoutMs === undefined || probe.timeoutMs <= probe.periodMs;
const tooLong = {
  path: ["timeoutMs"],
  message: "the probe may take longer than its period",
  params: { cure: "Write a timeoutMs of at most periodMs." },
};

/** Absent: the first port of the rule. */
const port = z.int().min(1).max(65_535).optional();

const tcp = z.strictObject({ port, ...common }).refine(timeoutFits, tooLong);

const request = {
  path: z
    .string()
    .regex(/^\/[\x21-\x7e]*$/, "write the path of the request, for example /healthz")
    .max(1024),
  port,
  host: z
    .string()
    .regex(/^[A-Za-z0-9._:[\]-]+$/, "write the name that the Host header is to carry")
    .max(253)
    .optional(),
  status: z
    .union([z.int(), z.string()])
    .refine((status) => statusRange(status) !== null, {
      message: "it is not a range of HTTP status codes",
      params: { cure: "Write one code from 100 to 599, or a range such as 200-399." },
    })
    .default("200-399"),
  contains: z.string().min(1).max(1024).optional(),
  ...common,
};

const http = z.strictObject(request).refine(timeoutFits, tooLong);

const https = z
  .strictObject({
    ...request,
    serverName: z
      .string()
      .regex(
        /^(?=.*[A-Za-z])[A-Za-z0-9_]([A-Za-z0-9._-]*[A-Za-z0-9])?$/,
        "write the name that the certificate carries, for example shop.example.com",
      )
      .max(253)
      .optional(),
    authority: z
      .string()
      .regex(
        /^(any|system|\/[^\0\n"'`$\\]*)$/,
        "write any (no certificate is checked), system (the host's own store), or the path of a file with your certificate authority",
      )
      .max(1024)
      .default("any"),
  })
  .refine(timeoutFits, tooLong)
  .refine(({ authority, serverName, host }) => authority === "any" || nameOf(serverName, host) !== null, {
    path: ["serverName"],
    message: "a certificate is checked for a name, and none is given",
    params: { cure: "Write serverName: and the name that the certificate carries." },
  });

/** The server's name, if not said then that of the Host header; an address is no name. */
export function nameOf(serverName: string | undefined, host: string | undefined): string | null {
  const name = serverName ?? host?.replace(/:\d+$/, "") ?? "";
  return /^[A-Za-z0-9_.-]*[A-Za-z][A-Za-z0-9_.-]*$/.test(name) ? name : null;
}

const script = z
  .strictObject({
    command: absolutePath,
    args: z.array(z.string().max(1024)).max(32).optional(),
    ...common,
  })
  .refine(timeoutFits, tooLong)
  .superRefine(({ command, args }, context) => {
    const line = args === undefined ? commandLine(command) : null;
    if (line === null) return;
    const cure = `Write command: ${line.program}, args: [${line.args.join(", ")}]. If all of it is the program's name, add args: [].`;
    const message = "the program and its arguments are written as one text";
    context.addIssue({ code: "custom", path: ["command"], message, params: { cure } });
  });

/**
 * Started without a shell. A program's name may have a space; what looks like an argument behind one is taken for one, unless the
 * arguments stand beside it.
 */
export function commandLine(command: string): { program: string; args: string[] } | null {
  const [, program, behind] = /^(.*?)\s+((?:[-/]|\d+(?:\s|$)).*)$/.exec(command) ?? [];
  return program === undefined || behind === undefined ? null : { program, args: behind.split(/\s+/) };
}

export const probe = z
  .strictObject({
    tcp: tcp.optional(),
    http: http.optional(),
    https: https.optional(),
    script: script.optional(),
  })
  .refine((kinds) => Object.values(kinds).filter((kind) => kind !== undefined).length === 1, {
    message: "a probe asks in exactly one way",
    params: {
      cure: "Write one of tcp: {}, http: { path: /healthz }, https: { path: /healthz } or script: { command: /path }.",
    },
  });

export type FileProbe = z.infer<typeof probe>;

/** First and last status code; null if the value is no range within 100-599. */
export function statusRange(status: string | number): { statusMin: number; statusMax: number } | null {
  const [, first = "", last = first] = /^(\d{3})(?:-(\d{3}))?$/.exec(String(status)) ?? [];
  const [statusMin, statusMax] = [Number(first), Number(last)];
  return statusMin >= 100 && statusMin <= statusMax && statusMax <= 599 ? { statusMin, statusMax } : null;
}
