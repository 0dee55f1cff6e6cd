package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Change;
import dev.quoin.kv.Codec;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Lease;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import dev.quoin.kv.Watch;
import dev.quoin.kv.internal.kv.StoreKeyspace;
import dev.quoin.kv.internal.lease.Leases;
import dev.quoin.kv.spi.internal.Share;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.internal.EngineDecorator;
import dev.quoin.kv.tck.internal.FakeClock;
import dev.quoin.kv.tck.internal.Stores;
import dev.quoin.kv.tck.reference.ManualScheduler;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** While a write waits for the disk, its keys are free, but no answer may depend on it. */
class PendingSyncsTest {
  private static final String NAME = "k";
  private static final Bytes KEY = utf8("order");
  private static final Bytes OTHER = utf8("other");
  private static final Bytes VALUE = utf8("paid");

  private final AtomicInteger syncs = new AtomicInteger();
  private final List<CompletableFuture<?>> calls = new ArrayList<>();
  private volatile CountDownLatch disk = new CountDownLatch(0);
  private volatile boolean syncFails;
  private ServedStore store;
  private Kv kv;
  private Keyspace keyspace;

  @BeforeEach
  void open(@TempDir Path directory) {
    store =
        new ServedStore(
            new EngineDecorator(Stores.engine(directory)) {
              @Override
              public void sync() {
                syncs.incrementAndGet();
                await(disk);
                if (syncFails) {
                  throw new KvException(
                      ErrorCode.IO_ERROR, Outcome.IN_DOUBT, "the disk has failed");
                }
                super.sync();
              }
            });
    kv = store.kv;
    keyspace = kv.keyspace(NAME);
    keyspace.put(OTHER, utf8("1"));
    syncs.set(0);
  }

  @AfterEach
  void close() {
    finishSyncs();
    store.close();
  }

  private void finishSyncs() {
    disk.countDown();
    calls.forEach(CompletableFuture::join);
  }

  /** Starts a call, and returns once it waits for a disk that does not respond. */
  private void startUntilSync(Runnable call) throws Exception {
    if (disk.getCount() == 0) {
      disk = new CountDownLatch(1);
    }
    int before = syncs.get();
    CompletableFuture<?> started =
        CompletableFuture.runAsync(call, task -> new Thread(task).start());
    calls.add(started);
    Awaits.until("the call syncs or ends", () -> syncs.get() > before || started.isDone());
    assertThat(started).isNotDone();
  }

  @Test
  void writersOfOneKeyWaitForTheDiskTogether() throws Exception {
    for (int i = 0; i < 8; i++) {
      startUntilSync(() ->
          kv.inTransaction(tx -> {
            tx.scan(NAME, Scan.all());
            tx.increment(NAME, KEY, 1);
          }));
    }

    assertThat(keyspace.get(KEY).orElseThrow().value()).isEqualTo(utf8("8"));
  }

  /** Calls that change nothing, and whose answer reveals the write of {@link #KEY}. */
  enum Answer {
    FAILED_CONDITION(store -> store.kv.keyspace(NAME).putIfAbsent(KEY, VALUE)),
    REFUSED_INCREMENT(store ->
        assertThatThrownBy(() -> store.kv.keyspace(NAME).increment(KEY, 1))
            .isInstanceOf(KvException.class)),
    ASYNCHRONOUS_FAILED_CONDITION(
        store -> store.kv.keyspace(NAME).async().putIfAbsent(KEY, VALUE).join()),
    ASYNCHRONOUS_REFUSAL(store ->
        assertThatThrownBy(() -> store.kv.keyspace(NAME).async().increment(KEY, 1).join())
            .hasCauseInstanceOf(KvException.class)),
    TRANSACTION_WITH_ONE_READ(store -> store.kv.transact(tx -> tx.get(NAME, KEY))),
    TRANSACTION_WITH_TWO_READS(
        store -> store.kv.transact(tx -> tx.getAll(NAME, List.of(KEY, OTHER)))),
    TRANSACTION_WITH_A_SCAN(store -> store.kv.transact(tx -> tx.scan(NAME, Scan.all()))),
    CHECK_OF_A_CLIENT(store ->
        store.execute(
            new Request.Transact(
                List.of(new Check.Unchanged(NAME, KEY, null)), List.of(), List.of()))),
    CONDITION_IN_A_PIPELINE(
        store -> store.execute(new Request.Many(List.of(ServedStore.putIfAbsent("order", "1"))))),
    REFUSAL_IN_A_PIPELINE(store ->
        store.execute(
            new Request.Many(List.of(new Request.Update(NAME, KEY, new Edit.Increment(1)))))),
    BACKUP(store -> StoreExport.live(store.kv).seal(0, 0));

    @SuppressWarnings("ImmutableEnumChecker") // The lambdas have no state.
    private final Consumer<ServedStore> call;

    Answer(Consumer<ServedStore> call) {
      this.call = call;
    }
  }

  @ParameterizedTest
  @EnumSource
  void answerWaitsForTheWriteThatItReveals(Answer answer) throws Exception {
    startUntilSync(() -> keyspace.put(KEY, VALUE));

    startUntilSync(() -> answer.call.accept(store));
  }

  @ParameterizedTest
  @EnumSource
  void answerNeedsNoSyncOnceTheWriteIsDurable(Answer answer) {
    keyspace.put(KEY, VALUE);

    answer.call.accept(store);

    assertThat(syncs).hasValue(1);
  }

  @Test
  void answerDoesNotWaitForTheWriteOfAnotherKey() throws Exception {
    startUntilSync(() -> keyspace.put(KEY, VALUE));

    assertThat(keyspace.putIfAbsent(OTHER, VALUE)).isEmpty();
    assertThat(kv.<Boolean>transact(tx -> tx.get(NAME, OTHER).isPresent())).isTrue();
  }

  @Test
  void watchGetsWritesOnlyAfterTheirSync() throws Exception {
    try (Watch watch = keyspace.watch(KeyRange.all())) {
      startUntilSync(() -> keyspace.put(KEY, VALUE));
      startUntilSync(() ->
          store.execute(
              new Request.Many(List.of(ServedStore.put("a", "1"), ServedStore.put("b", "1")))));
      assertThat(watch.next(Duration.ZERO)).isEmpty();

      finishSyncs();

      assertThat(IntStream.range(0, 3).mapToObj(i -> watch.next(Duration.ZERO).orElseThrow()))
          .map(Change::key)
          .containsExactly(KEY, utf8("a"), utf8("b"));
    }
  }

  @Test
  void upkeepNeedsNoSyncUntilAnAnswerDependsOnIt() {
    try (Watch watch = keyspace.watch(KeyRange.all())) {
      assertThat(StoreKeyspace.unsynced(keyspace).delete(OTHER)).isTrue();
      assertThat(watch.next(Duration.ZERO)).isPresent();
      assertThat(syncs).hasValue(0);

      assertThat(keyspace.delete(OTHER)).isFalse();

      assertThat(syncs).hasValue(1);
    }
  }

  @Test
  void failedSyncLeavesTheWriteInDoubtAndRevealsItToNoConditionOrWatch() {
    try (Watch watch = keyspace.watch(KeyRange.all())) {
      syncFails = true;

      assertThatThrownBy(() -> keyspace.put(KEY, VALUE))
          .isInstanceOfSatisfying(
              KvException.class, e -> assertThat(e.outcome()).isEqualTo(Outcome.IN_DOUBT));

      assertThatThrownBy(() -> keyspace.putIfAbsent(KEY, VALUE))
          .isInstanceOfSatisfying(
              KvException.class, e -> assertThat(e.outcome()).isEqualTo(Outcome.NOT_APPLIED));
      assertThat(watch.next(Duration.ZERO)).isEmpty();
    }
  }

  @Test
  void writeThatAwaitsItsSyncSucceedsIfTheStoreClosesFirst() throws Exception {
    startUntilSync(() -> keyspace.put(KEY, VALUE));

    kv.close();
    finishSyncs();

    assertThat(calls.get(0)).isCompleted();
  }

  @Test
  void transactionThatFindsKeysAbsentCreatesNoKeyspace() {
    assertThat(kv.<Integer>transact(tx -> tx.getAll("absent", List.of(KEY, OTHER)).size()))
        .isZero();

    assertThat(kv.keyspaces()).doesNotContain("absent");
  }

  @Test
  void burstOfAsynchronousWritesSharesASync() throws Exception {
    disk = new CountDownLatch(1);
    for (int i = 0; i < 1_000; i++) {
      calls.add(keyspace.async().put(utf8("key" + i), VALUE));
    }
    Awaits.until(() -> keyspace.count(KeyRange.prefix(utf8("key"))) == 1_000);
    assertThat(calls).noneMatch(CompletableFuture::isDone);

    finishSyncs();

    // Each thread's last write may have been visible before it had its ticket.
    assertThat(syncs.get()).isBetween(1, 2 + EmbeddedOptions.defaults().asyncParallelism());
  }

  @Test
  void asynchronousWriteIsInDoubtIfItsSyncFails() {
    syncFails = true;

    assertThatThrownBy(() -> keyspace.async().put(KEY, VALUE).join())
        .cause()
        .isInstanceOfSatisfying(
            KvException.class, e -> assertThat(e.outcome()).isEqualTo(Outcome.IN_DOUBT));
  }

  @Test
  void putAllOfAMapViewSyncsOnceForManyEntries() {
    Map<String, String> entries = new HashMap<>();
    IntStream.range(0, 1_000).forEach(i -> entries.put("key" + i, "value" + i));
    Map<String, String> view = kv.keyspace("map").typed(Codec.utf8(), Codec.utf8()).asMap();

    view.putAll(entries);

    assertThat(syncs).hasValue(4);
    assertThat(view).isEqualTo(entries);
  }

  @Test
  void removeAllOfAMapViewSyncsOnceForManyKeys() {
    Map<String, String> view = kv.keyspace("map").typed(Codec.utf8(), Codec.utf8()).asMap();
    List<String> keys = IntStream.range(0, 1_001).mapToObj(i -> "key" + i).toList();
    view.putAll(keys.stream().collect(Collectors.toMap(key -> key, key -> "value")));
    syncs.set(0);

    assertThat(view.keySet().removeAll(List.of("absent"))).isFalse();
    assertThat(view.keySet().removeAll(keys.subList(1, keys.size()))).isTrue();

    assertThat(syncs).hasValue(4);
    assertThat(view).containsOnlyKeys("key0");
    assertThat(view.keySet().removeAll(List.<Object>of("", 5, "key0"))).isTrue();
    assertThat(view).isEmpty();
  }

  /** Returns a map view in which each number below 1,000 is its own value. */
  private Map<Long, Long> numbers() {
    Map<Long, Long> view = kv.keyspace("map").typed(Codec.orderedInt64(), Codec.int64()).asMap();
    view.putAll(numbers(0, 1_000));
    syncs.set(0);
    return view;
  }

  private static Map<Long, Long> numbers(long from, long to) {
    return LongStream.range(from, to).boxed().collect(Collectors.toMap(key -> key, key -> key));
  }

  /** Calls that leave the first 500 entries of {@link #numbers()}. */
  enum Removal {
    KEYS_IF(map -> map.keySet().removeIf(key -> key >= 500)),
    KEYS_RETAINED(map -> map.keySet().retainAll(numbers(0, 500).keySet())),
    VALUES_IF(map -> map.values().removeIf(value -> value >= 500)),
    VALUES(map -> map.values().removeAll(numbers(500, 1_000).keySet())),
    VALUES_RETAINED(map -> map.values().retainAll(numbers(0, 500).keySet())),
    ENTRIES_IF(map -> map.entrySet().removeIf(entry -> entry.getValue() >= 500)),
    FEWER_ENTRIES(map -> map.entrySet().removeAll(numbers(500, 1_000).entrySet())),
    MORE_ENTRIES(map -> map.entrySet().removeAll(numbers(500, 2_000).entrySet())),
    ENTRIES_RETAINED(map -> map.entrySet().retainAll(numbers(0, 500).entrySet()));

    @SuppressWarnings("ImmutableEnumChecker") // The lambdas have no state.
    private final Predicate<Map<Long, Long>> call;

    Removal(Predicate<Map<Long, Long>> call) {
      this.call = call;
    }
  }

  @ParameterizedTest
  @EnumSource
  void removalOfAMapViewSyncsOnceForManyEntries(Removal removal) {
    Map<Long, Long> view = numbers();

    assertThat(removal.call.test(view)).isTrue();
    assertThat(removal.call.test(view)).isFalse();

    assertThat(syncs.get()).isBetween(1, 2);
    assertThat(view).isEqualTo(numbers(0, 500));
  }

  @Test
  void filterOfAMapViewSeesItsEarlierRemovals() {
    Map<Long, Long> view = numbers();

    view.keySet().removeIf(key -> view.size() > 900);

    assertThat(view).isEqualTo(numbers(100, 1_000));
  }

  @Test
  void replaceAllWaitsForOneSyncAtItsEnd() throws Exception {
    Map<Long, Long> view = numbers();

    startUntilSync(() -> view.replaceAll((key, value) -> -1L));

    assertThat(view.values()).hasSize(1_000).containsOnly(-1L);
    finishSyncs();
    assertThat(syncs).hasValue(1);
  }

  @Test
  void replaceAllWhoseFunctionFailsSyncsItsEarlierWrites() {
    Map<Long, Long> view = numbers();

    assertThatThrownBy(() -> view.replaceAll((key, value) -> 1 / (value - 10)))
        .isInstanceOf(ArithmeticException.class);

    assertThat(syncs).hasValue(1);
    assertThat(view).containsEntry(9L, -1L).containsEntry(11L, 11L);
  }

  @Test
  void replaceAllIsInDoubtIfItsSyncFailsAndNoWatchSeesIt() {
    Map<Long, Long> view = numbers();
    try (Watch watch = kv.keyspace("map").watch(KeyRange.all())) {
      syncFails = true;

      assertThatThrownBy(() -> view.replaceAll((key, value) -> -1L))
          .isInstanceOfSatisfying(
              KvException.class, e -> assertThat(e.outcome()).isEqualTo(Outcome.IN_DOUBT));

      assertThat(watch.next(Duration.ZERO)).isEmpty();
    }
  }

  @Test
  void watchDoesNotWaitForTheEndOfReplaceAll() {
    Map<Long, Long> view = numbers();
    try (Watch watch = kv.keyspace("map").watch(KeyRange.all())) {
      view.replaceAll((key, value) -> {
        if (key == 1) {
          assertThat(watch.next(Duration.ofSeconds(30))).isPresent();
        }
        return -1L;
      });
    }
  }

  @Test
  void changesThatWaitForASlowDiskHoldBoundedMemory() throws Exception {
    Bytes large = Bytes.copyOf(new byte[1 << 20]);
    int fit = (int) (Share.UNSYNCED_CHANGES.ofHeap() / large.length());
    keyspace.put(KEY, large);
    keyspace.watch(KeyRange.all()).close();
    startUntilSync(() -> keyspace.put(OTHER, VALUE));
    Version first = keyspace.get(KEY).orElseThrow().version();

    for (int i = 0; i < fit + 20; i++) {
      calls.add(keyspace.async().expire(KEY, Expiry.after(Duration.ofHours(1))));
    }
    Awaits.until("a delayed write to join the syncs", () -> syncs.get() == 3);

    Version last = keyspace.async().get(KEY).join().orElseThrow().version();
    assertThat(last.index() - first.index()).isLessThan(fit + 20);
    assertThat(calls).noneMatch(CompletableFuture::isDone);
  }

  @Test
  void onlyANodeSyncsTheRenewalOfALease() {
    ManualScheduler renewals = new ManualScheduler();
    FakeClock clock = new FakeClock();
    Duration time = Duration.ofHours(1);
    Platform platform = Platform.system().withClock(clock).withScheduler(renewals);
    Lease lease = Leases.begin(kv, store.kv.store().local, platform, time);
    lease.put(NAME, OTHER, VALUE);
    keyspace.put(KEY, VALUE);
    store.execute(leaseEdit(Edit.Lease.Action.ATTACH));
    syncs.set(0);

    clock.advance(time.dividedBy(3));
    renewals.runAll();
    renewals.runAll();

    assertThat(lease.remaining()).as("renewed").isGreaterThan(Duration.ofMinutes(50));
    assertThat(syncs).hasValue(0);
    store.execute(leaseEdit(Edit.Lease.Action.RENEW));
    assertThat(syncs).hasValue(1);
  }

  private static Request.Transact leaseEdit(Edit.Lease.Action action) {
    Request edit = new Request.Update(NAME, KEY, new Edit.Lease(action, 7, 3_600_000));
    return new Request.Transact(List.of(), List.of(edit), List.of());
  }
}
