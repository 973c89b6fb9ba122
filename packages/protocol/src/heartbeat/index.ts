/** The signed datagrams that WLBS hosts exchange. */
export {
  claimedCluster,
  HeartbeatCodec,
  type HeartbeatKey,
  type HeartbeatRejection,
  type HeartbeatVerdict,
} from "./codec.ts";
export {
  CONNECTION_PAGE_BYTES,
  connectionBytes,
  readConnections,
  writeConnections,
} from "./connection-pages.ts";
