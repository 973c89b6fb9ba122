/** Resources of a group in the fleet file: each type's own fields come from core's registry, so that they are described once. */
import { type ResourceType, resourceFields, resourceTypes, restartFields } from "@bulkhead/core/mscs";
import * as z from "zod";
import { own, shapeOf } from "./field-schema.ts";

/** Every field may be left out; core's table has what holds then. */
const restart = z.strictObject(shapeOf(restartFields)).partial();

const common = {
  ...shapeOf(resourceFields),
  ...own(resourceFields, {
    restart: restart.optional(),
    retryAfterS: z
      .union([z.int().min(1).max(10_000_000), z.literal("never")], {
        error: "write a whole number of seconds from 1 to 10000000, or never",
      })
      .optional(),
  }),
};

function resourceOf(type: ResourceType) {
  return z.strictObject({
    type: z.literal(type.type),
    ...shapeOf(type.fields),
    ...common,
    ...isAliveOf(type),
  });
}

/** For a type without a thorough check the field is known, so that its refusal can say why. */
function isAliveOf({ type, isAliveLevel }: ResourceType) {
  if (isAliveLevel !== null) return {};
  const why = `a resource of type ${type} has no thorough check beside looksAlive, so it takes no isAliveS`;
  return { isAliveS: z.never(why).optional() };
}

const [first, ...rest] = resourceTypes.map(resourceOf);
if (first === undefined) throw new Error("core has no resource types");

export const resource = z.discriminatedUnion("type", [first, ...rest], {
  error: (issue) =>
    issue.code === "invalid_union"
      ? `write type: and one of ${resourceTypes.map(({ type }) => type).join(", ")}`
      : undefined,
});
