package dev.quoin.kv.transport.grpc.channel;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.MethodDescriptor;

/**
 * Runs code in gRPC's root {@link Context}. The current context may belong to an unrelated request,
 * and gRPC would apply that request's deadline and cancellation to any stream started in it.
 * Quoin's calls must be limited only by their {@code RequestContext}.
 */
public final class RootContext {
  /** Creates a channel's calls in the root context instead of the caller's. */
  static final ClientInterceptor INTERCEPTOR =
      new ClientInterceptor() {
        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(
            MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
          Context caller = Context.ROOT.attach();
          try {
            return next.newCall(method, options);
          } finally {
            Context.ROOT.detach(caller);
          }
        }
      };

  private RootContext() {}

  /** Runs a task that may start work which outlives the current request. */
  public static void run(Runnable task) {
    Context.ROOT.run(task);
  }
}
