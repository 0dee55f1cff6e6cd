package dev.quoin.kv.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Version;
import dev.quoin.kv.internal.store.Store;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.internal.ForwardingStore;
import dev.quoin.kv.tck.reference.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** A client in virtual time, connected to scripted nodes. */
public final class ClientFixture {
  public static final String NODE = "one:7400";
  public static final Bytes KEY = Bytes.utf8("k");
  public static final Bytes VALUE = Bytes.utf8("v");
  public static final Response WRITTEN = new Response.Written(new Version(1, 0));

  public final VirtualTime time = new VirtualTime(42);
  public final ScriptedTransport transport = new ScriptedTransport(time);
  public final ScriptedNode node = transport.node(NODE);
  public final RecordingListener listener = new RecordingListener();
  public final KvClientBuilder builder =
      KvClient.builder()
          .transport(transport)
          .endpoints(NODE)
          .platform(time.platform())
          .listener(listener);
  private @Nullable KvClient client;
  private @Nullable AsyncKeyspace keyspace;

  public KvClient client() {
    if (client == null) {
      client = builder.build();
    }
    return client;
  }

  /** Returns the keyspace whose futures complete directly, without the callback executor. */
  public AsyncKeyspace keyspace() {
    if (keyspace == null) {
      // These futures complete directly, as those of blocking calls do.
      keyspace = ForwardingStore.decorate(client().keyspace("users"), Store::background).async();
    }
    return keyspace;
  }

  public AsyncKeyspace withTimeout(Duration timeout) {
    return keyspace().withTimeout(timeout);
  }

  public void advanceMillis(long millis) {
    time.advance(Duration.ofMillis(millis));
  }

  /** Makes the node answer every call successfully. */
  public void answerAllCalls() {
    node.behaviour = ClientFixture::answer;
  }

  public static void answer(ScriptedCall call) {
    call.answer(answerTo(call.request));
  }

  static Response answerTo(Request request) {
    if (request instanceof Request.WriteAll all) {
      return new Response.Many(all.writes().stream().map(ClientFixture::answerTo).toList());
    } else if (request instanceof Request.GetAll) {
      return new Response.Entries(List.of());
    }

    return request.isWrite() ? WRITTEN : Response.Found.NOTHING;
  }

  /** Runs a round for each of {@code rounds} consecutive seeds. */
  public static void forRandomSeeds(int rounds, LongConsumer round) {
    long first = Seeds.next("a client under faults");
    for (int i = 0; i < rounds; i++) {
      long seed = first + i;
      try {
        round.accept(seed);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("repeat with -Dquoin.tck.seed=" + seed, e);
      }
    }
  }

  public static KvException failure(CompletableFuture<?> future) {
    assertThat(future).isDone();
    Throwable failure = future.handle((answer, thrown) -> thrown).join();
    assertThat(failure).isInstanceOf(KvException.class);
    return (KvException) failure;
  }

  public static void assertFailed(CompletableFuture<?> future, ErrorCode code, Outcome outcome) {
    KvException failure = failure(future);
    assertThat(failure.code()).as("%s", failure).isEqualTo(code);
    assertThat(failure.outcome()).as("%s", failure).isEqualTo(outcome);
  }

  /** Marks a call whose result does not matter to the test. */
  public static void ignore(CompletableFuture<?> call) {
    assertThat(call).isNotNull();
  }

  public static void assertAnswered(CompletableFuture<?> future) {
    assertThat(future).isDone();
    future.join();
  }

  /** Records the events that the client reports to its listener. */
  public static final class RecordingListener implements ClientListener {
    public final List<String> events = new ArrayList<>();

    /** The calls that have ended, as their failure or "OK". */
    public final List<String> calls = new ArrayList<>();

    @Override
    public void called(Verb verb, @Nullable ErrorCode failure, long nanos) {
      calls.add(failure == null ? "OK" : failure.name());
    }

    @Override
    public void retried(Verb verb, ErrorCode failure) {
      events.add("retried " + verb + " " + failure);
    }

    @Override
    public void hedged(Verb verb) {
      events.add("hedged");
    }

    @Override
    public void hedgeWon(Verb verb) {
      events.add("hedge won");
    }

    @Override
    public void breakerChanged(Endpoint endpoint, BreakerState state) {
      events.add("breaker " + state);
    }

    @Override
    public void sessionExpired() {
      events.add("session expired");
    }

    public long count(String event) {
      return events.stream().filter(event::equals).count();
    }
  }
}
