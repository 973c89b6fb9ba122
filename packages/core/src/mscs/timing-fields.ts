/** The timing presets of a pair. A preset is only a way to write `tokenMs`, so intents, policies and agents never see its name. */
import { defineMessages, type Field, type FieldError, type Message, optional } from "../fleet/index.ts";

export const tokenMsMin = 1000;

/** Token timeouts: Corosync's default, SUSE's value for VMware and KVM, and VMware's for clusters under vMotion. */
export const timingPresets = { metal: 3000, virtual: 5000, liveMigration: 10_000 } as const;

export type TimingPreset = keyof typeof timingPresets;

/** Must follow `tokenMs` in the pair's fields, because it replaces that field's default. */
export const timingField = {
  name: "timing",
  title: "Timing",
  help: "A preset for the token timeout. metal: 3 s. virtual: 5 s. liveMigration: 10 s, for virtual machines with long pauses during migrations or snapshots.",
  kind: "choice",
  choices: Object.keys(timingPresets),
  codec: {
    read: (preset: TimingPreset): { tokenMs: number } => ({ tokenMs: timingPresets[preset] }),
    // A number says nothing about the platform, so it is never written as a preset.
    write: (): null => null,
  },
  storedAs: ["tokenMs"],
  ...optional,
  empty: "the value of tokenMs",
  isCompiled: true,
} as const satisfies Field;

export interface WrittenTiming {
  engine?: string;
  timing?: TimingPreset;
  tokenMs?: number;
}

const say = defineMessages({
  "pair-adopted": () => ({
    path: ["timing"],
    about: ["adopted"],
    message: "timing has no effect on an adopted pair, which keeps its own corosync.conf",
    fix: "Remove it, and set totem.token in that file.",
  }),
  "token-differs": (timing: TimingPreset, tokenMs: number) => ({
    path: ["tokenMs"],
    about: ["preset", timing],
    message: `tokenMs is ${tokenMs}, but timing: ${timing} means ${timingPresets[timing]}`,
    fix: "Remove one of them.",
  }),
});

/** Refuses settings that would have no effect. An export states the default `tokenMs`, or the earlier one, and `timing` may be added to that. */
export function checkTiming({ engine, timing, tokenMs = tokenMsMin }: WrittenTiming): Message<FieldError>[] {
  if (timing === undefined) return [];
  if (engine === "adopted") return [say("pair-adopted")];
  return [tokenMsMin, timingPresets.virtual, timingPresets[timing]].includes(tokenMs)
    ? []
    : [say("token-differs", timing, tokenMs)];
}
