package dev.quoin.kv.http;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.netty.server.ConnectionContext;
import dev.quoin.kv.netty.text.Dialect;
import dev.quoin.kv.netty.text.Step;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.DecoderResultProvider;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.util.ReferenceCountUtil;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One connection that speaks HTTP/1.1. The bytes of a request stay where they are, and are counted
 * there, until it is whole. What is no HTTP ends the connection, as nobody knows where the next
 * request begins.
 */
final class HttpDialect implements Dialect {
  private static final String CONTINUE = "HTTP/1.1 100 Continue\r\n\r\n";

  private final HttpExchange exchange;
  private final int longestRequest;
  private final List<Object> parts = new ArrayList<>();
  private final RequestParser parser = new RequestParser();

  /** How many bytes of the request the parser has seen. */
  private int seen;

  private @Nullable HttpRequest head;
  private int bodyBytes;
  private boolean toldToContinue;

  HttpDialect(HttpExchange exchange, ConnectionContext context) {
    this.exchange = exchange;
    this.longestRequest = context.options().maxFrameBytes();
  }

  @Override
  public @Nullable Step next(ByteBuf in, boolean ended) {
    while (true) {
      ByteBuf rest = in.slice(in.readerIndex() + seen, in.readableBytes() - seen);
      parse(parser, rest);
      boolean isStuck = parts.isEmpty() && rest.readerIndex() == 0;
      seen += rest.readerIndex();
      boolean isWhole = false;
      KvException fault = null;
      for (Object part : parts) {
        fault = fault == null ? take(part) : fault;
        isWhole |= part instanceof LastHttpContent;
        ReferenceCountUtil.release(part);
      }
      parts.clear();
      if (fault != null) {
        return exchange.farewell(fault);
      }
      if (isWhole) {
        return whole(in);
      }
      if (isStuck) {
        return continueIfAsked();
      }
    }
  }

  private void parse(RequestParser with, ByteBuf bytes) {
    try {
      with.parse(bytes, parts);
    } catch (Exception e) {
      parts.forEach(ReferenceCountUtil::release);
      parts.clear();
      throw KvException.notApplied(ErrorCode.INVALID_ARGUMENT, "no HTTP: " + e.getMessage(), e);
    }
  }

  /** Takes a part of a request, and returns what is wrong with it, or null. */
  private @Nullable KvException take(Object part) {
    DecoderResult result = ((DecoderResultProvider) part).decoderResult();
    if (result.isFailure()) {
      return malformed(result.cause());
    }
    if (part instanceof HttpRequest request) {
      head = request;
      if (HttpUtil.getContentLength(request, 0L) > longestRequest) {
        return tooLong();
      }
    }
    if (part instanceof HttpContent content) {
      bodyBytes += content.content().readableBytes();
    }
    return seen > (long) longestRequest + RequestParser.MAX_HEADER_BYTES ? tooLong() : null;
  }

  private static KvException malformed(Throwable cause) {
    if (cause instanceof TooLongHttpLineException) {
      return new Refusal(
          HttpResponseStatus.REQUEST_URI_TOO_LONG,
          ErrorCode.TOO_LARGE,
          "first line too long (expected: <= " + RequestParser.MAX_LINE_BYTES + " bytes)");
    }
    if (cause instanceof TooLongHttpHeaderException) {
      return new Refusal(
          HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE,
          ErrorCode.TOO_LARGE,
          "headers too long (expected: <= " + RequestParser.MAX_HEADER_BYTES + " bytes)");
    }
    return Refusal.badRequest("not HTTP/1.1: " + Target.shown(String.valueOf(cause.getMessage())));
  }

  private KvException tooLong() {
    return KvException.notApplied(
        ErrorCode.TOO_LARGE, "request too long (expected: <= " + longestRequest + " bytes)");
  }

  /** Who waits to be told that his body is wanted is told so, once. */
  private @Nullable Step continueIfAsked() {
    if (head == null || toldToContinue || !HttpUtil.is100ContinueExpected(head)) {
      return null;
    }
    toldToContinue = true;
    return (Step.Reply) out -> out.writeCharSequence(CONTINUE, StandardCharsets.US_ASCII);
  }

  private Step whole(ByteBuf in) {
    HttpRequest request = head;
    if (request == null) {
      throw new IllegalStateException("a body without a head");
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
    toldToContinue = false;
    return exchange.begin(request, body.length == 0 ? Bytes.EMPTY : UnsafeBytes.wrap(body));
  }

  /** Reads a request again whose body came in chunks, which would else be held twice. */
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
}
