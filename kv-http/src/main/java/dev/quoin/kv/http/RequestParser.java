package dev.quoin.kv.http;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpRequestDecoder;
import java.util.List;

/**
 * Netty's request decoder, driven manually instead of from the pipeline. Pipelined requests thus
 * stay as raw bytes until the previous response has been written.
 */
final class RequestParser extends HttpRequestDecoder {
  static final int MAX_LINE_BYTES = 8 << 10;
  static final int MAX_HEADER_BYTES = 16 << 10;

  RequestParser() {
    super(
        new HttpDecoderConfig()
            .setMaxInitialLineLength(MAX_LINE_BYTES)
            .setMaxHeaderSize(MAX_HEADER_BYTES)
            .setMaxChunkSize(Integer.MAX_VALUE));
  }

  /** Runs one decoding step on {@code in} and adds the decoded objects to {@code parts}. */
  void parse(ByteBuf in, List<Object> parts) throws Exception {
    decode(null, in, parts);
  }

  /** Rejects a request with both headers, which could be used for request smuggling. */
  @Override
  protected void handleTransferEncodingChunkedWithContentLength(HttpMessage message) {
    throw new IllegalArgumentException(
        "Content-Length and Transfer-Encoding cannot be used together");
  }
}
