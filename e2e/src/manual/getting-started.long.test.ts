/** Follows the page to production on bare machines, and then runs the commands that the manual shows during faults. */
import { it } from "vitest";
import { loseBothNodes, losePrimary, loseWebHost, loseWitness } from "./faults.ts";
import { deploySite, enrollMachines, prepareForProduction, useBareMachines } from "./site.ts";

useBareMachines();

it("production.md enrolls the machines", enrollMachines);
it("production.md deploys the site", deploySite);
it("production.md makes it ready", prepareForProduction);
it("a web host loses power", loseWebHost);
it("the primary loses power", losePrimary);
it("the witness stops", loseWitness);
it("both database nodes lose power", loseBothNodes);
