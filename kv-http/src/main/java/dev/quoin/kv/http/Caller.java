package dev.quoin.kv.http;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.netty.server.ConnectionContext;
import dev.quoin.kv.netty.text.Login;
import dev.quoin.kv.netty.text.Step;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Credentials;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import org.jspecify.annotations.Nullable;

/**
 * Finds out in whose name a request is made, before it is carried out: by its own header, as a
 * proxy may send those of several people on one connection.
 *
 * @param exchange writes why it is not carried out
 * @param head the request
 * @param login asks the node
 * @param then carries it out
 */
record Caller(HttpExchange exchange, HttpRequest head, Login login, Step.Ask then)
    implements Step.Ask {
  static Login login(HttpRequest head, ConnectionContext connection) {
    String header = head.headers().get(HttpHeaderNames.AUTHORIZATION);
    return new Login(connection, Credentials.ofHeader(header), (response, out) -> {});
  }

  @Override
  public Request request() {
    return login.request();
  }

  @Override
  public boolean isAlone() {
    return true;
  }

  @Override
  public void handOn(RequestHandler node, RequestContext until, Responder responder) {
    login.handOn(node, until, responder);
  }

  @Override
  public @Nullable Step answered(Response response, ByteBuf out) {
    if (response instanceof Response.Done) {
      return then;
    }
    if (response instanceof Response.Failed failed && failed.code() == ErrorCode.UNAUTHENTICATED) {
      // For the audit log, which names the keyspace.
      ConnectionContext connection = exchange.connection();
      var unused =
          connection.handler().authorize(Identity.NOBODY, connection.client(), then.request());
    }
    return exchange.end(head, Problem.of(response), out);
  }
}
