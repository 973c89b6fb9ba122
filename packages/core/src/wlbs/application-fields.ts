/** A cluster's application: the systemd units that run it on every host, and their environment. */
import {
  canonicalJson,
  type Field,
  type FieldError,
  fnv1a,
  type IntentOf,
  isWorkerUnit,
  optional,
  required,
} from "../fleet/index.ts";

export const applicationFields = [
  {
    name: "units",
    title: "Units",
    help: "The systemd services that run the application on every host. They get the environment, and restart when it changes.",
    kind: "list",
    item: { kind: "text", check: checkUnit },
    length: [1, 16],
    belowMin: "write at least one unit",
    values: "1 to 16 systemd services, such as `[shop.service]`",
    ...required,
  },
  {
    name: "environment",
    title: "Environment",
    help: "The environment variables of these units, the cluster's workers and the release script. A value can refer to secrets.",
    kind: "parameters",
    check: checkEnvironment,
    ...optional,
  },
] as const satisfies readonly Field[];

export type Application = IntentOf<typeof applicationFields>;

/** Identifies the settings. It changes with a secret's value too, because a policy's references name a version. */
export function settingsId(application: Application | undefined): string | undefined {
  return application && fnv1a(canonicalJson(application)).toString(16);
}

/** A host reports this ID while its units have not started with their settings. */
export const pendingSettings = "pending";

export const isApplicationUnit = (unit: string): boolean => isWorkerUnit(unit) && !unit.endsWith(".timer");

function checkUnit(text: string): FieldError[] {
  if (isApplicationUnit(text)) return [];
  const fix = "Name a service of your application, for example shop.service.";
  return [{ message: `${JSON.stringify(text)} cannot be a unit of the application`, fix }];
}

/** systemd skips a variable with another name, and cannot read a file with one of these characters. */
function checkEnvironment(environment: Record<string, unknown>): FieldError[] {
  return Object.entries(environment).flatMap(([name, value]): FieldError[] => {
    if (!/^[A-Za-z_]\w*$/.test(name)) {
      const fix = "Use only letters, digits and underscores.";
      return [{ message: `${name} cannot be the name of an environment variable`, fix }];
    }
    if (!/[\0\ufeff\p{Cs}\p{Noncharacter_Code_Point}]/u.test(String(value))) return [];
    const fix = "Remove that character, or encode the value, for example in base64.";
    return [{ message: `the value of ${name} has a character that systemd cannot pass on`, fix }];
  });
}
