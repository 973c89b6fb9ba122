/**
 * From text to messages. Every function gives a value; nothing here throws, whatever the text.
 */
import type { OfferedPolicy } from "@bulkhead/core/fleet";
import * as z from "zod";
import { type BundlePayload, offeredBundle } from "./bundles/bundle-payload.ts";
import { type BundleSecrets, bundleSecrets } from "./bundles/bundle-secrets.ts";
import { bundlePayload } from "./bundles/schema-policy.ts";
import { enrolBytesMax } from "./limits.ts";
import {
  type BundleEnvelope,
  bundleEnvelope,
  type EnrolRequest,
  type EnrolResponse,
  enrolRequest,
  enrolResponse,
  type ToAgent,
  type ToController,
  toAgent,
  toController,
} from "./link.ts";
import type { Parsed } from "./parsed.ts";
import { readText } from "./read.ts";

export function parseToAgent(text: string): Parsed<ToAgent> {
  return readText(text, toAgent, { what: "frame" });
}

export function parseToController(text: string): Parsed<ToController> {
  return readText(text, toController, { what: "frame" });
}

/** The same, for the controller, which reads the frames of a whole fleet: compiled, which costs memory and saves time. */
export function compiledParseToController(): typeof parseToController {
  const schema = z.compile(toController);
  return (text) => readText(text, schema, { what: "frame" });
}

/** Before verification: only the shape of the envelope. */
export function parseEnvelope(text: string): Parsed<BundleEnvelope> {
  return readText(text, bundleEnvelope, { what: "bundle envelope" });
}

export function parseBundlePayload(text: string): Parsed<BundlePayload> {
  return readText(text, bundlePayload, { what: "bundle" });
}

/** What the agent's frame needs to know. The rest is carried along unread. */
export function parseOfferedBundle(text: string): Parsed<BundlePayload<OfferedPolicy>> {
  return readText(text, offeredBundle, { what: "bundle" });
}

export function parseBundleSecrets(text: string): Parsed<BundleSecrets> {
  return readText(text, bundleSecrets, { what: "bundle's secrets" });
}

export function parseEnrolRequest(text: string): Parsed<EnrolRequest> {
  return readText(text, enrolRequest, { what: "enrolment request", bytesMax: enrolBytesMax });
}

export function parseEnrolResponse(text: string): Parsed<EnrolResponse> {
  return readText(text, enrolResponse, { what: "enrolment response", bytesMax: enrolBytesMax });
}
