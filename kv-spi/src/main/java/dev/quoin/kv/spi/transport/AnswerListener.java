package dev.quoin.kv.spi.transport;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Response;

/**
 * Receives the responses to a call. Methods are called on transport threads, one at a time, and
 * must not block. An exception from a method is logged and ends only this call.
 */
public interface AnswerListener {
  /**
   * Called for each response.
   *
   * @param response the response, which is never a {@link Response.Failed}
   * @param last whether this response ends the call
   */
  void answered(Response response, boolean last);

  /** Called when the call fails, which ends it. */
  void failed(KvException failure);
}
