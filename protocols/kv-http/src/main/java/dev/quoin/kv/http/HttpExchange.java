package dev.quoin.kv.http;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.watch.WatchPoll;
import dev.quoin.kv.listener.server.ConnectionContext;
import dev.quoin.kv.listener.text.Step;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Turns the HTTP requests of one connection into steps and writes their responses.
 *
 * @param timeout the timeout for requests without a {@code timeout} parameter
 */
record HttpExchange(
    Routes routes,
    OriginGuard originGuard,
    Duration timeout,
    Platform platform,
    ConnectionContext connection) {

  /** Returns the first step of a request. */
  Step begin(HttpRequest head, Bytes body) {
    try {
      originGuard.check(head);
      String coding = head.headers().get(HttpHeaderNames.TRANSFER_ENCODING);
      if (coding != null && !coding.equalsIgnoreCase("chunked")) {
        throw new HttpException(
            HttpResponseStatus.NOT_IMPLEMENTED,
            ErrorCode.UNSUPPORTED,
            "Transfer-Encoding: " + RequestTarget.shown(coding) + " (expected: chunked, or none)");
      }
      HttpCall call = new HttpCall(head, RequestTarget.parse(head.uri()), body);
      NextAction next = routes.begin(call);
      if (next instanceof HttpReply reply) {
        return replyStep(head, reply);
      }
      RequestContext context = call.context(connection.clock().nanos(), timeout);
      Step.Call nodeCall = new NodeCall(this, head, context, (NextAction.Call) next);
      return connection.handler().asksForIdentity()
          ? AuthenticationStep.of(this, head, nodeCall)
          : nodeCall;
    } catch (KvException e) {
      return replyStep(head, Problem.of(e));
    }
  }

  /** Returns a step that reports unparsable input and closes the connection. */
  Step finalReply(KvException why) {
    HttpReply reply = Problem.of(why).with("Connection", "close");
    return (Step.FinalReply) out -> reply.writeTo(out, true, platform.clock().wallMillis());
  }

  private Step replyStep(HttpRequest head, HttpReply reply) {
    return isLast(head)
        ? (Step.FinalReply) out -> write(head, reply, out)
        : (Step.Reply) out -> write(head, reply, out);
  }

  /** Writes a response now instead of returning a step, which would not run during shutdown. */
  @Nullable Step end(HttpRequest head, HttpReply reply, ByteBuf out) {
    write(head, reply, out);
    return isLast(head) ? (Step.FinalReply) nothing -> {} : null;
  }

  private Step begin(HttpRequest head, NextAction.Watch watch, ByteBuf out) {
    ChangeStream.HEAD.writeHead(out, false, platform.clock().wallMillis());
    return HttpMethod.HEAD.equals(head.method())
        ? (Step.FinalReply) nothing -> {}
        : new ChangeStream(new WatchPoll(platform, watch.request())).onResponse(watch.first(), out);
  }

  private boolean isLast(HttpRequest head) {
    return connection.isDraining() || !HttpUtil.isKeepAlive(head);
  }

  private void write(HttpRequest head, HttpReply reply, ByteBuf out) {
    HttpReply sent = reply;
    if (isLast(head)) {
      sent = reply.with("Connection", "close");
    } else if (!head.protocolVersion().isKeepAliveDefault()) {
      sent = reply.with("Connection", "keep-alive");
    }
    sent.writeTo(out, !HttpMethod.HEAD.equals(head.method()), platform.clock().wallMillis());
  }

  /** A request to the node that uses the deadline of its HTTP call. */
  private record NodeCall(
      HttpExchange exchange, HttpRequest head, RequestContext context, NextAction.Call action)
      implements Step.Call {
    @Override
    public Request request() {
      return action.request();
    }

    /** Never batched, because all requests in a batch share one deadline. */
    @Override
    public boolean isExclusive() {
      return true;
    }

    @Override
    public void dispatch(RequestHandler node, RequestContext unused, Responder responder) {
      node.handle(context, action.request(), responder);
    }

    @Override
    public @Nullable Step onResponse(Response response, ByteBuf out) {
      NextAction next;
      try {
        next = action.then().apply(response);
      } catch (KvException e) {
        next = Problem.of(e);
      }
      if (next instanceof NextAction.Call more) {
        return new NodeCall(exchange, head, context, more);
      }
      if (next instanceof NextAction.Watch watch) {
        return exchange.begin(head, watch, out);
      }
      return exchange.end(head, (HttpReply) next, out);
    }
  }
}
