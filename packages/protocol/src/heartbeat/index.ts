/** The signed datagrams that WLBS hosts exchange. */
export {
  claimedCluster,
  HeartbeatCodec,
  type HeartbeatKey,
  type HeartbeatRejection,
  type HeartbeatVerdict,
} from "./codec.ts";
