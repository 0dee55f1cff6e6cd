package dev.quoin.kv.netty.server;

/** Whether the first bytes of a connection are those of a protocol. */
public enum Match {
  /** They are. */
  YES,
  /** They are not, whatever follows. */
  NO,
  /** They may be: more of them will tell. */
  MORE
}
