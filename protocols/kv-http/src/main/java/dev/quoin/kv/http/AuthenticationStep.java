package dev.quoin.kv.http;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.listener.server.ConnectionContext;
import dev.quoin.kv.listener.text.Login;
import dev.quoin.kv.listener.text.Step;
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
 * A step that authenticates a request before it is executed. Each request is authenticated by its
 * own Authorization header, because a proxy may send requests of several users on one connection.
 *
 * @param exchange writes the error response if authentication fails
 * @param head the request line and headers
 * @param login checks the credentials
 * @param then executes the request
 */
record AuthenticationStep(HttpExchange exchange, HttpRequest head, Login login, Step.Call then)
    implements Step.Call {
  static Step of(HttpExchange exchange, HttpRequest head, Step.Call then) {
    String header = head.headers().get(HttpHeaderNames.AUTHORIZATION);
    Login login =
        new Login(exchange.connection(), Credentials.ofHeader(header), (response, out) -> {});
    return new AuthenticationStep(exchange, head, login, then);
  }

  @Override
  public Request request() {
    return login.request();
  }

  @Override
  public boolean isExclusive() {
    return true;
  }

  @Override
  public void dispatch(RequestHandler node, RequestContext until, Responder responder) {
    login.dispatch(node, until, responder);
  }

  @Override
  public @Nullable Step onResponse(Response response, ByteBuf out) {
    if (response instanceof Response.Done) {
      return then;
    }
    if (response instanceof Response.Failed failed && failed.code() == ErrorCode.UNAUTHENTICATED) {
      // Record the denied request in the audit log, with its keyspace.
      ConnectionContext connection = exchange.connection();
      var _ =
          connection
              .handler()
              .authorize(Identity.NOBODY, connection.login().client(), then.request());
    }
    return exchange.end(head, Problem.of(response), out);
  }
}
