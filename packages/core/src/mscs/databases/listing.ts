/** A server's status lists only so many databases, because it must fit into one message. */
import { count } from "../../format/format.ts";

export const listedDatabasesMax = 1_000;

export const mayOmitDatabases = (listed: readonly unknown[]): boolean => listed.length >= listedDatabasesMax;

export const omittedDatabasesText: string = `Only the first ${count(listedDatabasesMax)} databases by name are listed.`;
