package dev.quoin.kv.tck.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Version;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.replication.ReplicatedStore.Fault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/** What the suites of {@link ReplicationTck} have in common. */
@Timeout(value = 3, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
abstract class ReplicationSuite {
  /** How long a call may take that is made while nodes are ill. */
  static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** What clients may be told while nodes are ill; anything else is a defect. */
  private static final Set<ErrorCode> EXPECTED =
      EnumSet.of(
          ErrorCode.UNAVAILABLE,
          ErrorCode.DEADLINE_EXCEEDED,
          ErrorCode.OVERLOADED,
          ErrorCode.SESSION_EXPIRED);

  private static final AtomicInteger PREFIXES = new AtomicInteger();

  private final ReplicationTck subject;
  private final Queue<Kv> clients = new ConcurrentLinkedQueue<>();

  ReplicatedStore store;
  Faults faults;

  /** Tells how the nodes are while they are as they were when the test failed. */
  @RegisterExtension
  final TestExecutionExceptionHandler telling =
      (context, failure) -> {
        System.out.println("[tck] " + context.getDisplayName() + " failed:\n" + store.describe());
        throw failure;
      };

  /** Begins the keys of this test. */
  String prefix;

  @SuppressWarnings("NullAway.Init") // begin
  ReplicationSuite(ReplicationTck subject) {
    this.subject = subject;
  }

  @BeforeEach
  final void begin() {
    store = subject.store();
    faults = new Faults(store);
    prefix = "t" + PREFIXES.incrementAndGet() + "-";
  }

  @AfterEach
  final void end() {
    faults.undo();
    clients.forEach(Kv::close);
  }

  private Keyspace of(Kv client) {
    clients.add(client);
    return client.keyspace(ReplicatedStore.KEYSPACE).withTimeout(TIMEOUT);
  }

  /** Returns the keyspace through a client, with a session, of its own. */
  final Keyspace connect() {
    return of(store.client());
  }

  /** Returns the keyspace through a client that knows one node. */
  final Keyspace connect(String node) {
    return of(store.client(node));
  }

  /** Returns a key of this test; each is of a route of its own. */
  final Bytes key(String name) {
    return Bytes.utf8(prefix + name);
  }

  /** Puts a value until somebody says it is there. */
  static Version persist(Keyspace keyspace, Bytes key, Bytes value) throws Exception {
    return answer("a write of " + key, () -> keyspace.put(key, value));
  }

  /** Makes a call again and again, until it is answered. */
  static <T> T answer(String what, Callable<T> call) throws Exception {
    List<T> answers = new ArrayList<>();
    awaitAnswer(what, () -> answers.add(call.call()));
    return answers.get(0);
  }

  /** Waits for a condition, taking what one may be told while nodes are ill for a no. */
  static void awaitAnswer(String what, Awaits.Condition condition) throws Exception {
    Awaits.until(
        what,
        () -> {
          try {
            return condition.holds();
          } catch (KvException e) {
            expected(e);
            return false;
          }
        });
  }

  /** Fails unless this is what one may be told while nodes are ill. */
  static void expected(KvException failure) {
    if (!EXPECTED.contains(failure.code())) {
      throw new AssertionError("a client was told " + failure.code() + ": " + failure, failure);
    }
  }

  /** As {@link #expected}, of a read: it has never done anything. */
  static void expectedOfRead(KvException failure) {
    expected(failure);
    assertThat(failure.outcome())
        .as("outcome of a read: %s", failure)
        .isEqualTo(Outcome.NOT_APPLIED);
  }

  /** Returns the nodes to which this can be done while the others go on; empty if it cannot be. */
  final List<String> victims(Fault fault) {
    return store.faults().contains(fault) && store.nodes().size() > 2 ? store.nodes() : List.of();
  }
}
