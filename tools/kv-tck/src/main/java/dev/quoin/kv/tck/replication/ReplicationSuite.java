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

/** The base class of the suites of {@link ReplicationTck}. */
@Timeout(value = 3, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
abstract class ReplicationSuite {
  /** The timeout of client calls. */
  static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** The error codes that faults may cause. Any other code is a bug. */
  private static final Set<ErrorCode> ALLOWED_ERRORS =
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

  /** Prints the state of the nodes when a test fails, before the faults are reverted. */
  @RegisterExtension
  final TestExecutionExceptionHandler failureReporter =
      (context, failure) -> {
        System.out.println("[tck] " + context.getDisplayName() + " failed:\n" + store.describe());
        throw failure;
      };

  /** The prefix of this test's keys. */
  String prefix;

  @SuppressWarnings("NullAway.Init") // initialized in begin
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

  /** Returns the keyspace of a new client with its own session. */
  final Keyspace connect() {
    return of(store.client());
  }

  /** Returns the keyspace of a new client that connects only to this node. */
  final Keyspace connect(String node) {
    return of(store.client(node));
  }

  /** Returns a key that is unique to this test. Keys without a tag have separate routes. */
  final Bytes key(String name) {
    return Bytes.utf8(prefix + name);
  }

  /** Retries a put until it is acknowledged. */
  static Version putWithRetries(Keyspace keyspace, Bytes key, Bytes value) throws Exception {
    return retry("a write of " + key, () -> keyspace.put(key, value));
  }

  /** Retries a call until it succeeds. */
  static <T> T retry(String what, Callable<T> call) throws Exception {
    List<T> answers = new ArrayList<>();
    awaitDespiteFaults(what, () -> answers.add(call.call()));
    return answers.get(0);
  }

  /** Waits for a condition, treating the errors that faults may cause as false. */
  static void awaitDespiteFaults(String what, Awaits.Condition condition) throws Exception {
    Awaits.until(
        what,
        () -> {
          try {
            return condition.holds();
          } catch (KvException e) {
            assertAllowedError(e);
            return false;
          }
        });
  }

  /** Asserts that this is an error that faults may cause. */
  static void assertAllowedError(KvException failure) {
    if (!ALLOWED_ERRORS.contains(failure.code())) {
      throw new AssertionError("unexpected error code " + failure.code() + ": " + failure, failure);
    }
  }

  /** Like {@link #assertAllowedError}, for a read, whose outcome must also be NOT_APPLIED. */
  static void assertAllowedReadError(KvException failure) {
    assertAllowedError(failure);
    assertThat(failure.outcome())
        .as("outcome of a read: %s", failure)
        .isEqualTo(Outcome.NOT_APPLIED);
  }

  /** Returns all nodes, or none if the fault is unsupported or the store has fewer than three. */
  final List<String> victims(Fault fault) {
    return store.faults().contains(fault) && store.nodes().size() > 2 ? store.nodes() : List.of();
  }
}
