/** Validates a file of OCSF events against a checkout of the schema's own repository. Arguments: its directory, and the file. */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";

interface Attribute {
  type?: string;
  is_array?: boolean;
  requirement?: string;
  sibling?: string;
  regex?: string;
  enum?: Record<string, { caption: string }>;
  "@deprecated"?: object;
}

interface Definition {
  name: string;
  caption: string;
  uid?: number;
  category?: string;
  extends?: string;
  attributes: Record<string, Attribute>;
  constraints?: { at_least_one?: string[]; just_one?: string[] };
}

type Value = Record<string, unknown>;

const [directory = "", file = ""] = process.argv.slice(2);
const read = <T>(name: string) => JSON.parse(readFileSync(join(directory, name), "utf8")) as T;
const all = (folder: string) => globSync(`${folder}/**/*.json`, { cwd: directory }).map(read<Definition>);
const dictionary = read<Definition & { types: Definition }>("dictionary.json");
const categories = read<{ attributes: Record<string, Definition> }>("categories.json").attributes;
const { version } = read<{ version: string }>("version.json");
const [classes = [], objects = []] = ["events", "objects"]
  .map(all)
  .map((kin) => kin.map((one) => inherited(one, kin)));

function inherited(own: Definition, kin: readonly Definition[]): Definition {
  const found = kin.find(({ name }) => name === own.extends);
  const parent = found && inherited(found, kin);
  const attributes = { ...parent?.attributes };
  for (const [name, attribute] of Object.entries(own.attributes)) {
    const base = attributes[name] ?? dictionary.attributes[name];
    attributes[name] = {
      ...base,
      ...attribute,
      ...(attribute.enum && { enum: { ...base?.enum, ...attribute.enum } }),
    };
  }
  return { ...parent, ...own, attributes };
}

function* ofEvent(event: Value): Generator<string, void, void> {
  const categoryOf = ({ category = "" }: Definition) => categories[category];
  const uid = Number(event["class_uid"]);
  const found = classes.find((one) => Number(categoryOf(one)?.uid) * 1_000 + Number(one.uid) === uid);
  if (!found) return yield `there is no class ${uid}`;
  if (event["type_uid"] !== uid * 100 + Number(event["activity_id"])) yield "type_uid does not fit";
  if ((event["metadata"] as Value)["version"] !== version) yield `metadata.version is not ${version}`;
  const { class_uid, category_uid } = found.attributes;
  const attributes = {
    ...found.attributes,
    class_uid: { ...class_uid, enum: { [uid]: found } },
    category_uid: { ...category_uid, enum: { [Math.floor(uid / 1_000)]: categoryOf(found) ?? found } },
  };
  yield* ofObject(event, { ...found, attributes }, "");
}

function* ofObject(
  value: Value,
  { attributes, constraints = {} }: Definition,
  path: string,
): Generator<string> {
  const present = (names?: string[]) => names?.filter((name) => name in value).length ?? 1;
  if (present(constraints.at_least_one) < 1 || present(constraints.just_one) !== 1)
    yield `${path} breaks ${JSON.stringify(constraints)}`;
  for (const [name, { requirement }] of Object.entries(attributes))
    if (requirement === "required" && !(name in value)) yield `${path}.${name} is missing`;
  for (const [name, item] of Object.entries(value)) {
    const {
      type,
      is_array = false,
      enum: choices,
      sibling = "",
      "@deprecated": deprecated,
    } = attributes[name] ?? {};
    const caption = choices?.[String(item)]?.caption;
    const at = `${path}.${name}`;
    if (!type || deprecated) yield `${at} is unknown or deprecated`;
    else if (Array.isArray(item) !== is_array) yield `${at} must be ${is_array ? "an" : "no"} array`;
    else if (choices && (!caption || (item !== 99 && (value[sibling] ?? caption) !== caption)))
      yield `${at} or its name is none of the choices`;
    else for (const one of [item].flat()) yield* ofType(one, type, at);
  }
}

function* ofType(value: unknown, type: string, path: string): Generator<string> {
  const object = objects.find(({ name }) => name === type);
  const { type: base = type, regex = "" } = dictionary.types.attributes[type] ?? {};
  const fits: Record<string, boolean> = {
    object: typeof value === "object" && value !== null,
    string_t: typeof value === "string" && new RegExp(regex).test(value),
    integer_t: Number.isInteger(value),
    long_t: Number.isInteger(value),
  };
  if (!fits[object ? "object" : base]) yield `${path} is no ${type}`;
  else if (object && type !== "object") yield* ofObject(value as Value, object, path);
}

const lines = readFileSync(file, "utf8").trimEnd().split("\n");
const problems = lines.flatMap((line, index) =>
  [...ofEvent(JSON.parse(line) as Value)].map((problem) => `line ${index + 1}: ${problem}`),
);
console.log(
  [...problems, `${lines.length} events, ${problems.length} problems against OCSF ${version}`].join("\n"),
);
process.exitCode = problems.length === 0 ? 0 : 1;
