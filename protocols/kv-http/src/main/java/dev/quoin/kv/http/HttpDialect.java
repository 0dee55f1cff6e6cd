package dev.quoin.kv.http;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.listener.server.ConnectionContext;
import dev.quoin.kv.listener.text.Dialect;
import dev.quoin.kv.listener.text.Step;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.DecoderResultProvider;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.util.AsciiString;
import io.netty.util.ReferenceCountUtil;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The parser of one HTTP/1.1 connection. A request stays in the input buffer, where it counts
 * against the memory budget, until it is complete. Malformed input closes the connection, because
 * the start of the next request cannot be found.
 */
final class HttpDialect implements Dialect {
  private static final String CONTINUE = "HTTP/1.1 100 Continue\r\n\r\n";

  private final HttpExchange exchange;
  private final int maxRequestBytes;
  private final List<Object> parts = new ArrayList<>();
  private final RequestParser parser = new RequestParser();

  /** The number of bytes of the current request that the parser has consumed. */
  private int seen;

  private @Nullable HttpRequest head;
  private int bodyBytes;
  private boolean sentContinue;

  HttpDialect(HttpExchange exchange, ConnectionContext context) {
    this.exchange = exchange;
    this.maxRequestBytes = context.options().maxFrameBytes();
  }

  @Override
  public @Nullable Step next(ByteBuf in, boolean ended) {
    while (true) {
      ByteBuf rest = in.slice(in.readerIndex() + seen, in.readableBytes() - seen);
      parse(parser, rest);
      boolean isStuck = parts.isEmpty() && rest.readerIndex() == 0;
      seen += rest.readerIndex();
      boolean isComplete = false;
      KvException fault = null;
      for (Object part : parts) {
        fault = fault == null ? take(part) : fault;
        isComplete |= part instanceof LastHttpContent;
        ReferenceCountUtil.release(part);
      }
      parts.clear();
      if (fault != null) {
        return exchange.finalReply(fault);
      }
      if (isComplete) {
        return complete(in);
      }
      if (isStuck) {
        return continueIfExpected();
      }
    }
  }

  private void parse(RequestParser with, ByteBuf bytes) {
    try {
      with.parse(bytes, parts);
    } catch (Exception e) {
      parts.forEach(ReferenceCountUtil::release);
      parts.clear();
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT, "malformed HTTP request: " + e.getMessage(), e);
    }
  }

  /** Processes a decoded part of a request; returns an error if it is invalid, or else null. */
  private @Nullable KvException take(Object part) {
    DecoderResult result = ((DecoderResultProvider) part).decoderResult();
    if (result.isFailure()) {
      return malformed(result.cause());
    }
    if (part instanceof HttpRequest request) {
      head = request;
      if (HttpUtil.getContentLength(request, 0L) > maxRequestBytes) {
        return tooLong();
      }
    }
    if (part instanceof HttpContent content) {
      bodyBytes += content.content().readableBytes();
    }
    return seen > (long) maxRequestBytes + RequestParser.MAX_HEADER_BYTES ? tooLong() : null;
  }

  private static KvException malformed(Throwable cause) {
    if (cause instanceof TooLongHttpLineException) {
      return new HttpException(
          HttpResponseStatus.REQUEST_URI_TOO_LONG,
          ErrorCode.TOO_LARGE,
          "the request line exceeds the limit of " + RequestParser.MAX_LINE_BYTES + " bytes");
    }
    if (cause instanceof TooLongHttpHeaderException) {
      return new HttpException(
          HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE,
          ErrorCode.TOO_LARGE,
          "the request headers exceed the limit of %s bytes or %s fields"
              .formatted(RequestParser.MAX_HEADER_BYTES, RequestParser.MAX_HEADERS));
    }
    return HttpException.badRequest(
        "malformed HTTP request: " + RequestTarget.shown(String.valueOf(cause.getMessage())));
  }

  private KvException tooLong() {
    return KvException.notApplied(
        ErrorCode.TOO_LARGE, "the request exceeds the limit of " + maxRequestBytes + " bytes");
  }

  /** Returns a 100 Continue reply if the client expects one and has not been sent it yet. */
  private @Nullable Step continueIfExpected() {
    if (head == null || sentContinue || !HttpUtil.is100ContinueExpected(head)) {
      return null;
    }
    sentContinue = true;
    return (Step.Reply) out -> out.writeCharSequence(CONTINUE, StandardCharsets.US_ASCII);
  }

  private Step complete(ByteBuf in) {
    HttpRequest request = head;
    if (request == null) {
      throw new IllegalStateException("the decoder produced a body without a request line");
    }
    byte[] body = new byte[bodyBytes];
    if (HttpUtil.isTransferEncodingChunked(request)) {
      join(in.slice(in.readerIndex(), seen), body);
    } else {
      in.getBytes(in.readerIndex() + seen - bodyBytes, body);
    }
    in.skipBytes(seen);
    seen = 0;
    head = null;
    bodyBytes = 0;
    sentContinue = false;
    return exchange.begin(request, body.length == 0 ? Bytes.EMPTY : UnsafeBytes.wrap(body));
  }

  /**
   * Parses a chunked request again to copy its body. Keeping the chunks from the first pass would
   * hold the body in memory twice.
   */
  private void join(ByteBuf request, byte[] body) {
    RequestParser again = new RequestParser();
    int joined = 0;
    while (joined < body.length) {
      parse(again, request);
      for (Object part : parts) {
        if (part instanceof HttpContent content) {
          int length = content.content().readableBytes();
          content.content().readBytes(body, joined, length);
          joined += length;
        }
        ReferenceCountUtil.release(part);
      }
      parts.clear();
    }
  }

  /**
   * Netty's request decoder, driven manually instead of from the pipeline. Pipelined requests thus
   * stay as raw bytes until the previous response has been written.
   */
  private static final class RequestParser extends HttpRequestDecoder {
    /** Holds two range bounds of 4 KiB, with each byte percent-encoded. */
    static final int MAX_LINE_BYTES = 32 << 10;

    static final int MAX_HEADER_BYTES = 16 << 10;

    /** A header can take three bytes of the input, and a hundred once it is decoded. */
    static final int MAX_HEADERS = 256;

    private int headers;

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

    @Override
    protected HttpMessage createMessage(String[] initialLine) throws Exception {
      headers = 0;
      return super.createMessage(initialLine);
    }

    @Override
    protected AsciiString splitHeaderName(byte[] line, int start, int length) {
      if (++headers > MAX_HEADERS) {
        throw new TooLongHttpHeaderException();
      }
      return super.splitHeaderName(line, start, length);
    }

    /** Rejects Content-Length with Transfer-Encoding, which would allow request smuggling. */
    @Override
    protected void handleTransferEncodingChunkedWithContentLength(HttpMessage message) {
      throw new IllegalArgumentException(
          "Content-Length and Transfer-Encoding cannot be used together");
    }
  }
}
