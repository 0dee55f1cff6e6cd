package dev.quoin.kv.listener.server;

/** The result of matching the first bytes of a connection against a protocol. */
public enum Match {
  /** The bytes belong to the protocol. */
  YES,
  /** The bytes do not belong to the protocol, whatever follows. */
  NO,
  /** More bytes are needed to decide. */
  MORE
}
