/** The Message Queue resource type. */
import { defaultsTo, forAllDistributions, optional, required } from "../../fleet/index.ts";
import { defineResourceType, needsAddress, needsDisk } from "./descriptor.ts";

export const messageQueue = defineResourceType({
  type: "messageQueue",
  title: "Message Queue",
  help: "A message broker that stores its queues on one of the group's disks.",
  fields: [
    {
      name: "broker",
      title: "Broker",
      help: "rabbitmq (AMQP) or mosquitto (MQTT).",
      kind: "choice",
      choices: ["rabbitmq", "mosquitto"],
      ...defaultsTo("rabbitmq"),
    },
    {
      name: "dataDir",
      title: "Data directory",
      help: "Where queues and messages are stored, on one of the group's disks.",
      kind: "path",
      ...required,
    },
    {
      name: "port",
      title: "Port",
      help: "TCP port of the broker.",
      kind: "port",
      ...optional,
      usual: ({ broker }: { broker: string }): number => (broker === "mosquitto" ? 1883 : 5672),
      defaultText: "5672 for rabbitmq, 1883 for mosquitto",
      isAlwaysWritten: true,
    },
  ],
  requires: [needsDisk, needsAddress],
  holdsSharedDisk: false,
  // The quick check only reads a few files in /proc, and its interval determines how long clients wait after
  // a crash.
  defaults: { pendingTimeoutS: 120, looksAliveS: 1, isAliveS: 60 },
  isAliveLevel: 10,
  monitorTimeoutS: 30,
  agent: {
    provider: "bulkhead",
    type: "message-queue",
    parameters: { broker: "broker", dataDir: "data_directory", port: "port" },
  },
  example: { broker: "mosquitto", dataDir: "/srv/mq", port: 1883 },
  summary: ({ broker, port }) => `${broker}, port ${port}`,
  program: ({ broker }) =>
    broker === "mosquitto"
      ? { program: "mosquitto", packages: forAllDistributions("mosquitto") }
      : { program: "rabbitmq-server", packages: forAllDistributions("rabbitmq-server") },
  conflictingUnits: ({ broker }) => [broker === "mosquitto" ? "mosquitto" : "rabbitmq-server"],
});
