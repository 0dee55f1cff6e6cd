package dev.quoin.kv.resp.codec;

/** The protocol version that a connection currently uses, which decides how replies are encoded. */
public interface RespVersion {
  /** The name of the protocol, for both versions. */
  String PROTOCOL = "resp";

  /** Returns true for RESP3 and false for RESP2. */
  boolean isResp3();
}
