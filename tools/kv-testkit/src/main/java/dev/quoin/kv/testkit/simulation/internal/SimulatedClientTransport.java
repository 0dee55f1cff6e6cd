package dev.quoin.kv.testkit.simulation.internal;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.internal.call.Outcomes;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.AnswerListener;
import dev.quoin.kv.spi.transport.Call;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A client's transport over {@link Links}. A cut is silent: nothing fails except by a timeout.
 * Closing a connection or cancelling a call does not recall a request, which still arrives some
 * time after the network heals.
 */
final class SimulatedClientTransport implements ClientTransport {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);

  private final ClientTransport delegate;
  private final World world;
  private final boolean sendsReadTokens;

  SimulatedClientTransport(ClientTransport delegate, World world, boolean sendsReadTokens) {
    this.sendsReadTokens = sendsReadTokens;
    this.delegate = delegate;
    this.world = world;
  }

  @Override
  public boolean carriesWriteAll() {
    return delegate.carriesWriteAll();
  }

  @Override
  public String name() {
    return delegate.name();
  }

  @Override
  public CompletableFuture<Connection> connect(Endpoint endpoint, Duration timeout) {
    String node = world.nameAt(endpoint);
    if (!world.links().isCut(Links.CLIENTS, node) && !world.links().isCut(node, Links.CLIENTS)) {
      return delegate
          .connect(endpoint, timeout)
          .thenApply(connection -> new Socket(connection, node));
    }
    CompletableFuture<Connection> never = new CompletableFuture<>();
    var _ =
        world
            .time()
            .schedule(
                () ->
                    never.completeExceptionally(
                        KvException.notApplied(
                            ErrorCode.UNAVAILABLE, "connecting to " + endpoint + " timed out")),
                timeout);
    return never;
  }

  @Override
  public void close() {
    delegate.close();
  }

  private final class Socket implements Connection {
    private final Connection connection;
    private final String node;

    /** Calls whose request or response is blocked by a cut link. */
    private final Set<Exchange> stuck = new LinkedHashSet<>();

    Socket(Connection connection, String node) {
      this.connection = connection;
      this.node = node;
    }

    @Override
    public Call call(RequestContext context, Request request, AnswerListener listener) {
      RequestContext sent = sendsReadTokens ? context : context.withRoute(context.mapEpoch(), null);
      Exchange exchange = new Exchange(sent, request, listener);
      exchange.send();
      return exchange;
    }

    @Override
    public Endpoint endpoint() {
      return connection.endpoint();
    }

    @Override
    public int callsUnderWay() {
      return connection.callsUnderWay() + stuck.size();
    }

    @Override
    public boolean isOpen() {
      return connection.isOpen();
    }

    @Override
    public CompletableFuture<@Nullable KvException> closed() {
      return connection.closed();
    }

    @Override
    public void close() {
      connection.close();
      List.copyOf(stuck).forEach(exchange -> exchange.abandon(ErrorCode.CLOSED));
    }

    private final class Exchange implements Call, AnswerListener {
      private final RequestContext context;
      private final Request request;
      private final AnswerListener listener;
      private @Nullable Call sent;
      private boolean ended;

      Exchange(RequestContext context, Request request, AnswerListener listener) {
        this.context = context;
        this.request = request;
        this.listener = listener;
      }

      void send() {
        if (!world.links().isCut(Links.CLIENTS, node)) {
          sent = connection.call(context, request, this);
          return;
        }
        long timeoutNanos = context.remainingNanos(world.time().nanos());
        holdUntilHealed(() -> {
          if (!ended && connection.isOpen()) {
            sent = connection.call(context, request, this);
            return;
          }
          abandon(ErrorCode.UNAVAILABLE);
          world
              .clientFaults()
              .delay(() -> deliverLate(timeoutNanos), world.links().retransmissionDelay());
        });
      }

      /** Delivers the request with its full timeout, because timeouts are sent as durations. */
      private void deliverLate(long timeoutNanos) {
        var _ =
            delegate
                .connect(endpoint(), CONNECT_TIMEOUT)
                .thenAccept(orphan ->
                    orphan.call(
                        context.withDeadline(world.time().nanos() + timeoutNanos), request, this));
      }

      private void holdUntilHealed(Runnable then) {
        stuck.add(this);
        long remaining = Math.max(0, context.remainingNanos(world.time().nanos()));
        var timeout =
            world
                .time()
                .schedule(() -> abandon(ErrorCode.DEADLINE_EXCEEDED), Duration.ofNanos(remaining));
        world
            .links()
            .onHeal(() -> {
              timeout.cancel();
              stuck.remove(this);
              then.run();
            });
      }

      void abandon(ErrorCode code) {
        Outcome outcome = Outcomes.ifUnknown(request.isWrite());
        failed(new KvException(code, outcome, node + " did not respond"));
      }

      @Override
      public void answered(Response response, boolean last) {
        if (ended) {
          return;
        }
        if (world.links().isCut(node, Links.CLIENTS)) {
          holdUntilHealed(() -> answered(response, last));
        } else {
          ended = last;
          listener.answered(response, last);
        }
      }

      @Override
      public void failed(KvException failure) {
        stuck.remove(this);
        if (!ended) {
          ended = true;
          listener.failed(failure);
        }
      }

      @Override
      public void request(int answers) {
        if (sent != null) {
          sent.request(answers);
        }
      }

      @Override
      public void cancel() {
        if (stuck.contains(this) || sent == null) {
          abandon(ErrorCode.CANCELLED);
        } else {
          sent.cancel();
        }
      }
    }
  }
}
