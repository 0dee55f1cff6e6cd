package dev.quoin.kv.client.call;

import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import java.util.function.BiFunction;

/**
 * Lets the simulation check that each call ends by its deadline.
 *
 * @param began takes each call, and returns a task for its end
 */
public record FollowedCalls(Interceptor next, BiFunction<RequestContext, Request, Runnable> began)
    implements Interceptor {
  @Override
  public Pending call(RequestContext context, Request request, Reply reply) {
    Runnable ended = began.apply(context, request);
    return next.call(
        context,
        request,
        new ForwardingReply(reply) {
          @Override
          public void answered(Response response) {
            ended.run();
            super.answered(response);
          }

          @Override
          public void failed(KvException failure) {
            ended.run();
            super.failed(failure);
          }
        });
  }
}
