package dev.quoin.kv.http;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.netty.server.ConnectionContext;
import dev.quoin.kv.netty.text.Step;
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
 * Turns the requests of one connection into steps, and writes what becomes of them.
 *
 * @param routes what there is
 * @param browsers whose pages may ask
 * @param timeout how long a request may take that says nothing of it
 * @param platform has the time of day
 * @param connection the connection
 */
record HttpExchange(
    Routes routes,
    Browsers browsers,
    Duration timeout,
    Platform platform,
    ConnectionContext connection) {

  /** Returns the first step of a request. */
  Step begin(HttpRequest head, Bytes body) {
    try {
      browsers.check(head);
      String coding = head.headers().get(HttpHeaderNames.TRANSFER_ENCODING);
      if (coding != null && !coding.equalsIgnoreCase("chunked")) {
        throw new Refusal(
            HttpResponseStatus.NOT_IMPLEMENTED,
            ErrorCode.UNSUPPORTED,
            "Transfer-Encoding: " + Target.shown(coding) + " (expected: chunked, or none)");
      }
      HttpCall call = new HttpCall(head, Target.parse(head.uri()), body);
      Next next = routes.begin(call);
      if (next instanceof Answer answer) {
        return last(head, answer);
      }
      RequestContext context = call.context(connection.clock().nanos(), timeout);
      Step.Ask asking = new Asking(this, head, context, (Next.Ask) next);
      return connection.handler().asksForIdentity()
          ? new Caller(this, head, Caller.login(head, connection), asking)
          : asking;
    } catch (KvException e) {
      return last(head, Problem.of(e));
    }
  }

  /** Returns the step that ends a connection on which somebody spoke no HTTP. */
  Step farewell(KvException why) {
    Answer answer = Problem.of(why).with("Connection", "close");
    return (Step.Farewell) out -> answer.writeTo(out, true, platform.clock().wallMillis());
  }

  private Step last(HttpRequest head, Answer answer) {
    return isLast(head)
        ? (Step.Farewell) out -> write(head, answer, out)
        : (Step.Reply) out -> write(head, answer, out);
  }

  /** Writes an answer here and now, as no further step is taken when the node stops. */
  @Nullable Step end(HttpRequest head, Answer answer, ByteBuf out) {
    write(head, answer, out);
    return isLast(head) ? (Step.Farewell) nothing -> {} : null;
  }

  private Step begin(HttpRequest head, Next.Watch watch, ByteBuf out) {
    ChangeStream.HEAD.writeHead(out, false, platform.clock().wallMillis());
    return HttpMethod.HEAD.equals(head.method())
        ? (Step.Farewell) nothing -> {}
        : new ChangeStream(platform, watch.request(), false).answered(watch.first(), out);
  }

  private boolean isLast(HttpRequest head) {
    return connection.isDraining() || !HttpUtil.isKeepAlive(head);
  }

  private void write(HttpRequest head, Answer answer, ByteBuf out) {
    Answer told = answer;
    if (isLast(head)) {
      told = answer.with("Connection", "close");
    } else if (!head.protocolVersion().isKeepAliveDefault()) {
      told = answer.with("Connection", "keep-alive");
    }
    told.writeTo(out, !HttpMethod.HEAD.equals(head.method()), platform.clock().wallMillis());
  }

  /** The node is asked, with the deadline that the call has. */
  private record Asking(
      HttpExchange exchange, HttpRequest head, RequestContext context, Next.Ask ask)
      implements Step.Ask {
    @Override
    public Request request() {
      return ask.request();
    }

    /** What travels with others has one deadline for all. */
    @Override
    public boolean isAlone() {
      return true;
    }

    @Override
    public void handOn(RequestHandler node, RequestContext unused, Responder responder) {
      node.handle(context, ask.request(), responder);
    }

    @Override
    public @Nullable Step answered(Response response, ByteBuf out) {
      Next next;
      try {
        next = ask.then().apply(response);
      } catch (KvException e) {
        next = Problem.of(e);
      }
      if (next instanceof Next.Ask more) {
        return new Asking(exchange, head, context, more);
      }
      if (next instanceof Next.Watch watch) {
        return exchange.begin(head, watch, out);
      }
      return exchange.end(head, (Answer) next, out);
    }
  }
}
