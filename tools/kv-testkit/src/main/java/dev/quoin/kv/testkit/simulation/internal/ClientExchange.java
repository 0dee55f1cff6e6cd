package dev.quoin.kv.testkit.simulation.internal;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.call.Outcomes;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import java.util.concurrent.CompletableFuture;

/** A client's request at a node. A late copy has its full timeout, which is sent as a duration. */
record ClientExchange(
    World world,
    RequestHandler node,
    RequestContext context,
    long timeoutNanos,
    Request request,
    Responder client)
    implements RequestFaults.Exchange {
  @Override
  public boolean isWrite() {
    return request.isWrite();
  }

  @Override
  public boolean isRepeatable() {
    return !request.isWrite() || context.session() != RequestContext.NO_SESSION;
  }

  @Override
  public void deliver() {
    deliverTo(client);
  }

  private void deliverTo(Responder responder) {
    node.handle(context.withDeadline(world.time().nanos() + timeoutNanos), request, responder);
  }

  @Override
  public void deliverWithoutReply(Runnable instead) {
    CompletableFuture<Response> reply = new CompletableFuture<>();
    var _ = reply.whenComplete((response, failure) -> instead.run());
    deliverTo(new FutureResponder(reply));
  }

  @Override
  public void failSender() {
    client.fail(
        new KvException(
            ErrorCode.UNAVAILABLE,
            Outcomes.ifUnknown(isWrite()),
            "the simulation dropped the reply"));
  }
}
