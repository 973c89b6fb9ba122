/** The parts that the requests about databases and their backups share. */
import * as z from "zod";
import { count, name } from "../../fleet/schema-parts.ts";

export const word = z.string().regex(/^\w[\w.-]{0,127}$/);
export const time = count.max(8.64e15);
export const target = { group: name, resource: name };
