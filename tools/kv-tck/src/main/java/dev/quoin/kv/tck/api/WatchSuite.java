package dev.quoin.kv.tck.api;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Change;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Version;
import dev.quoin.kv.Watch;
import dev.quoin.kv.WatchOptions;
import dev.quoin.kv.tck.Awaits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests watches. Skipped if the store does not support them. */
abstract class WatchSuite extends KvSuite {
  private static final Bytes A = utf8("a");
  private static final Bytes B = utf8("b");
  private static final Duration LONG = Duration.ofSeconds(30);

  WatchSuite(KvTck subject) {
    super(subject);
  }

  @BeforeEach
  void skipIfUnsupported() {
    assumeSupported(() -> users.watch(KeyRange.all()).close());
  }

  private static Change next(Watch watch) {
    return watch.next(LONG).orElseThrow();
  }

  /** Formats a change as "key=value", or as "key" for a deletion. */
  private static String text(Change change) {
    return change.key().toUtf8() + change.value().map(value -> "=" + value.toUtf8()).orElse("");
  }

  private static List<String> next(Watch watch, int count) {
    List<String> changes = new ArrayList<>();
    while (changes.size() < count) {
      changes.add(text(next(watch)));
    }
    return changes;
  }

  @Test
  void aWatchDeliversEveryTypeOfWrite() {
    try (Watch watch = users.watch(KeyRange.all())) {
      final Version put = users.put(A, utf8("1"));
      users.putIfAbsent(B, utf8("2"));
      users.putIfAbsent(B, utf8("no"));
      users.compareAndSet(A, put, utf8("3"));
      users.delete(B);
      users.delete(B);
      users.batch(Batch.builder().put(B, utf8("4")).delete(A).build());
      users.deleteRange(KeyRange.all());
      users.increment(A, 5);
      users.append(A, utf8("0"));
      users.put(B, utf8("6"));
      Change first = next(watch);
      assertThat(first.version()).isEqualTo(put);
      assertThat(first.previous()).isEmpty();
      assertThat(first.time()).isNotNull();
      assertThat(text(first)).isEqualTo("a=1");
      assertThat(next(watch, 9))
          .containsExactly("b=2", "a=3", "b", "b=4", "a", "b", "a=5", "a=50", "b=6");
    }
  }

  @Test
  void aWatchOmitsTheDeletesOfABatchThatHaveNoEffect() {
    users.put(A, utf8("1"));
    try (Watch watch = users.watch(KeyRange.all())) {
      users.batch(Batch.builder().delete(B).delete(A).delete(A).build());
      users.put(B, utf8("2"));
      assertThat(next(watch, 2)).containsExactly("a", "b=2");
    }
  }

  @Test
  void aWatchDeliversOnlyChangesInItsRange() {
    try (Watch watch = users.watch(KeyRange.prefix(utf8("user:")))) {
      users.put(A, utf8("1"));
      users.put(utf8("user:1"), utf8("2"));
      kv.keyspace("others").put(utf8("user:1"), utf8("3"));
      users.put(B, utf8("4"));
      users.put(utf8("user:2"), utf8("5"));
      assertThat(next(watch, 2)).containsExactly("user:1=2", "user:2=5");
      assertThat(watch.next(Duration.ZERO)).isEmpty();
    }
  }

  @Test
  @Tag("extended")
  void aKeyspaceCanBeWatchedBeforeItExists() {
    Keyspace later = kv.keyspace("later");
    try (Watch watch = later.watch(KeyRange.all())) {
      assertThat(watch.next(Duration.ofMillis(200))).isEmpty();
      assertThat(kv.keyspaces()).doesNotContain("later");
      later.put(A, utf8("1"));
      later.put(B, utf8("2"));
      assertThat(next(watch, 2)).containsExactly("a=1", "b=2");
    }
  }

  @Test
  void aWatchCanResumeFromTheTokenOfAnyChange() {
    List<String> tokens = new ArrayList<>();
    try (Watch watch = users.watch(KeyRange.all())) {
      tokens.add(watch.token());
      users.batch(Batch.builder().put(A, utf8("1")).put(B, utf8("2")).build());
      users.put(A, utf8("3"));
      Iterator<Change> changes = watch.iterator();
      for (int i = 0; i < 3; i++) {
        assertThat(changes.hasNext()).isTrue();
        // Different tokens may denote the same position, so check the token by resuming from it.
        String peekedToken = watch.token();
        Change change = changes.next();
        try (Watch other = users.watch(KeyRange.all(), WatchOptions.DEFAULT.from(peekedToken))) {
          assertThat(other.iterator().next().value())
              .as("first change after a token taken between hasNext() and next()")
              .isEqualTo(change.value());
        }
        assertThat(watch.token()).isNotEqualTo(tokens.get(i));
        tokens.add(change.token());
      }
    }
    users.put(B, utf8("4"));
    List<String> all = List.of("a=1", "b=2", "a=3", "b=4");
    for (int i = 0; i < tokens.size(); i++) {
      assertThat(tokens.get(i)).matches("[A-Za-z0-9_-]+");
      try (Watch watch = users.watch(KeyRange.all(), WatchOptions.DEFAULT.from(tokens.get(i)))) {
        assertThat(next(watch, 4 - i)).isEqualTo(all.subList(i, 4));
        assertThat(watch.next(Duration.ZERO)).isEmpty();
      }
    }
  }

  @Test
  void aWatchDeliversPreviousValuesOnRequest() {
    users.put(A, utf8("1"));
    try (Watch watch = users.watch(KeyRange.all(), WatchOptions.DEFAULT.withPrevious())) {
      users.put(A, utf8("2"));
      users.put(A, utf8("3"));
      users.delete(A);
      users.put(B, utf8("4"));
      assertThat(next(watch).previous()).hasValue(utf8("1"));
      assertThat(next(watch).previous()).hasValue(utf8("2"));
      assertThat(next(watch).previous()).hasValue(utf8("3"));
      assertThat(next(watch).previous()).isEmpty();
    }
  }

  @Test
  void previousValueOfAKeyThatABatchRepeatsIsThatOfItsEarlierWrite() {
    try (Watch watch = users.watch(KeyRange.all(), WatchOptions.DEFAULT.withPrevious())) {
      users.batch(Batch.builder().put(A, utf8("1")).put(A, utf8("2")).build());
      users.put(B, utf8("end"));
      Optional<Bytes> held = Optional.empty();
      for (Change change = next(watch); change.key().equals(A); change = next(watch)) {
        assertThat(change.previous()).isEqualTo(held);
        held = change.value();
      }
      assertThat(held).hasValue(utf8("2"));
    }
  }

  @Test
  @Tag("extended")
  void aWatchDeliversAnExpiryAsADeletion() {
    try (Watch watch = users.watch(KeyRange.all())) {
      users.put(A, utf8("1"), PutOptions.ALWAYS.expiresAfter(Duration.ofMillis(50)));
      assertThat(next(watch).isExpiry()).isFalse();
      Change gone = next(watch);
      assertThat(text(gone)).isEqualTo("a");
      assertThat(gone.isExpiry()).isTrue();
    }
  }

  @Test
  @Tag("extended")
  void aWatchDeliversConcurrentWritesOnceAndInOrder() throws Exception {
    int writers = 4;
    int writes = 500;
    ExecutorService threads = Executors.newFixedThreadPool(writers);
    try (Watch watch = users.watch(KeyRange.all())) {
      for (int writer = 0; writer < writers; writer++) {
        Bytes key = utf8("w" + writer % 2);
        threads.execute(() -> {
          for (int i = 0; i < writes; i++) {
            users.increment(key, 1);
          }
        });
      }
      Map<Bytes, Long> last = new HashMap<>();
      for (int i = 0; i < writers * writes; i++) {
        Change change = next(watch);
        long value = Long.parseLong(change.value().orElseThrow().toUtf8());
        assertThat(value).isEqualTo(last.getOrDefault(change.key(), 0L) + 1);
        last.put(change.key(), value);
      }
      assertThat(watch.next(Duration.ZERO)).isEmpty();
    } finally {
      threads.shutdownNow();
    }
  }

  @Test
  void closingAWatchUnblocksAWaitingReader() throws Exception {
    Watch watch = users.watch(KeyRange.all());
    users.put(A, utf8("1"));
    List<String> received = new CopyOnWriteArrayList<>();
    Thread reader = new Thread(() -> watch.forEach(change -> received.add(text(change))));
    reader.start();
    Awaits.until("the change to be delivered", () -> !received.isEmpty());
    watch.close();
    watch.close();
    reader.join(LONG.toMillis());
    assertThat(reader.isAlive()).isFalse();
    assertThat(watch.next(LONG)).isEmpty();
    assertThat(received).containsExactly("a=1");
  }

  @Test
  void aSubscriberReceivesOnlyAsManyChangesAsRequested() throws Exception {
    Watch watch = users.watch(KeyRange.all());
    List<String> received = new CopyOnWriteArrayList<>();
    List<Flow.Subscription> subscriptions = new CopyOnWriteArrayList<>();
    watch.subscribe(
        new Flow.Subscriber<>() {
          @Override
          public void onSubscribe(Flow.Subscription subscription) {
            subscriptions.add(subscription);
          }

          @Override
          public void onNext(Change change) {
            received.add(text(change));
          }

          @Override
          public void onError(Throwable failure) {
            received.add("failed: " + failure);
          }

          @Override
          public void onComplete() {
            received.add("completed");
          }
        });
    SecondSubscriber second = new SecondSubscriber();
    watch.subscribe(second);
    assertThat(second.failure).isInstanceOf(IllegalStateException.class);
    subscriptions.get(0).request(2);
    for (int i = 1; i <= 4; i++) {
      users.put(A, utf8("" + i));
    }
    Awaits.until("the two requested changes", () -> received.size() == 2);
    subscriptions.get(0).request(1);
    Awaits.until("the third requested change", () -> received.size() == 3);
    watch.close();
    Awaits.until("onComplete", () -> received.size() == 4);
    assertThat(received).containsExactly("a=1", "a=2", "a=3", "completed");
  }

  /** A second subscriber, which the watch must reject through {@code onError}. */
  private static final class SecondSubscriber implements Flow.Subscriber<Change> {
    @Nullable Throwable failure;

    @Override
    public void onSubscribe(Flow.Subscription subscription) {}

    @Override
    public void onNext(Change change) {}

    @Override
    public void onError(Throwable cause) {
      failure = cause;
    }

    @Override
    public void onComplete() {}
  }

  @Test
  void resumingAWatchFromAnInvalidOrForeignTokenIsRefused() {
    kv.keyspace("others").put(A, utf8("1"));
    users.put(A, utf8("1"));
    String token = tokenOf("others");
    refused(ErrorCode.INVALID_ARGUMENT, () -> watchFrom("no token"));
    refused(ErrorCode.INVALID_ARGUMENT, () -> watchFrom("AAAA"));
    refused(ErrorCode.NOT_FOUND, () -> watchFrom(token));
  }

  private String tokenOf(String keyspace) {
    try (Watch watch = kv.keyspace(keyspace).watch(KeyRange.all())) {
      return watch.token();
    }
  }

  private void watchFrom(String token) {
    users.watch(KeyRange.all(), WatchOptions.DEFAULT.from(token)).close();
  }
}
