/** The console's page of a replicated database. */
import { it } from "vitest";
import { driveDatabasePage } from "./database-page.ts";

it("shows the database, and its buttons work", driveDatabasePage);
