/** `bulkhead controllers`: which controllers share the database, and which of them is active. */
import type { ControllerView } from "@bulkhead/api";
import { controllerCondition } from "@bulkhead/api/conditions";
import type { Command } from "commander";
import { print, table, timeText } from "../output.ts";
import type { Session } from "../session.ts";

export function addControllers(program: Command, session: Session): void {
  const controllers = program.command("controllers").description("list the controllers, active and standby");
  controllers.action(async () =>
    print(session.json(), await session.api().controllers.list.query(), listText),
  );
  controllers
    .command("forget")
    .description("take a controller that is gone for good off the list, and off the agents' addresses")
    .argument("<url>")
    .action(async (url: string) => {
      const done = await session.api().controllers.forget.mutate({ url });
      print(
        session.json(),
        done,
        ({ forgotten }) => `${forgotten} is forgotten. If it starts again, it joins again.`,
      );
    });
}

function listText(list: readonly ControllerView[]): string {
  const rows = list.map((one) => [
    one.url,
    one.state,
    timeText(one.since),
    one.version,
    controllerCondition(one).why ?? "",
  ]);
  return table(["controller", "state", "since", "version", ""], rows);
}
