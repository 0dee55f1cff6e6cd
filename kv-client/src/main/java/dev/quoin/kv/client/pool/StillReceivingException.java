package dev.quoin.kv.client.pool;

import dev.quoin.kv.KvException;

/** The timeout of a long poll while bytes were arriving, which may have been its response. */
public final class StillReceivingException extends KvException {
  private static final long serialVersionUID = 1L;

  StillReceivingException(KvException timeout) {
    super(
        timeout.code(),
        timeout.outcome(),
        timeout.getMessage() + ", though data was still arriving",
        timeout);
  }
}
