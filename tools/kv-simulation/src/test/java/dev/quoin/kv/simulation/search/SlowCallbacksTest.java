package dev.quoin.kv.simulation.search;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.spi.runtime.ProcessMemory;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.search.Stack;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Bursts of asynchronous calls whose values are several times the memory budget. */
@Tag("simulation")
class SlowCallbacksTest {
  private static final Bytes KEY = utf8("key");
  private static final Bytes VALUE = Bytes.copyOf(new byte[200_000]);
  private static final int CALLS = 200;
  private static final int BUDGET_BYTES = 8 << 20;

  private final long budgetBytes = ProcessMemory.limitBytes();

  @TempDir Path directory;

  @AfterEach
  void restoreBudget() {
    ProcessMemory.setLimitBytes(budgetBytes);
  }

  private Stack open(boolean isEmbedded) {
    return isEmbedded
        ? new EmbeddedStack(new MmapEngineFactory(), directory)
        : new NodeStack(NettyTransport.NAME, directory);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void readsWaitWhileTheirContinuationsAreBlocked(boolean isEmbedded) throws Exception {
    try (Stack stack = open(isEmbedded)) {
      Keyspace keyspace = stack.kv().keyspace("pages");
      keyspace.put(KEY, VALUE);
      ProcessMemory.setLimitBytes(BUDGET_BYTES);
      CompletableFuture<Boolean> release = new CompletableFuture<>();
      List<CompletableFuture<Boolean>> calls = new ArrayList<>();
      Thread caller = Thread.currentThread();

      for (int i = 0; i < CALLS; i++) {
        calls.add(
            keyspace
                .async()
                .get(KEY)
                .thenApply(entry ->
                    (caller.equals(Thread.currentThread()) || release.join())
                        && entry.map(Entry::value).equals(Optional.of(VALUE))));
      }
      // Blocking calls keep working.
      assertThat(keyspace.get(KEY)).isPresent();

      release.complete(true);

      Awaits.until(() -> calls.stream().allMatch(CompletableFuture::isDone));
      assertThat(calls).allMatch(CompletableFuture::join);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void putsOfOneValueCountItOnce(boolean isEmbedded) {
    try (Stack stack = open(isEmbedded)) {
      Keyspace keyspace = stack.kv().keyspace("pages");
      keyspace.put(KEY, VALUE);
      ProcessMemory.setLimitBytes(BUDGET_BYTES);

      var puts = IntStream.range(0, CALLS).mapToObj(i -> keyspace.async().put(KEY, VALUE)).toList();

      assertThat(puts.stream().map(CompletableFuture::join)).doesNotHaveDuplicates().hasSize(CALLS);
    }
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true", "false, false"})
  void writesThatReturnValuesRunOnceAndWaitWhileTheirContinuationsAreBlocked(
      boolean isEmbedded, boolean deletes) throws Exception {
    try (Stack stack = open(isEmbedded)) {
      Keyspace keyspace = stack.kv().keyspace("pages");
      List<Bytes> keys = IntStream.range(0, CALLS).mapToObj(i -> utf8("page/" + i)).toList();
      keys.forEach(key -> keyspace.put(key, VALUE));
      ProcessMemory.setLimitBytes(BUDGET_BYTES);
      CompletableFuture<Boolean> release = new CompletableFuture<>();
      Thread caller = Thread.currentThread();

      List<CompletableFuture<Boolean>> calls = new ArrayList<>();
      for (Bytes key : keys) {
        AsyncKeyspace async = keyspace.async();
        calls.add(
            (deletes ? async.getAndDelete(key) : async.getAndPut(key, KEY, Expiry.NEVER))
                .thenApply(entry ->
                    (caller.equals(Thread.currentThread()) || release.join())
                        && entry.map(Entry::value).equals(Optional.of(VALUE))));
      }
      // Blocking calls keep working.
      assertThat(keyspace.getAndPut(KEY, KEY, Expiry.NEVER)).isEmpty();
      release.complete(true);

      Awaits.until(() -> calls.stream().allMatch(CompletableFuture::isDone));
      assertThat(calls).allMatch(CompletableFuture::join);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void nullKeyOfAWriteThatReturnsAValueIsRejectedAtOnce(boolean isEmbedded) {
    try (Stack stack = open(isEmbedded)) {
      Keyspace keyspace = stack.kv().keyspace("pages");
      List<ThrowingCallable> calls =
          List.of(
              () -> keyspace.getAndDelete(null),
              () -> keyspace.getAndPut(null, KEY, Expiry.NEVER),
              () -> keyspace.async().getAndDelete(null).join(),
              () -> keyspace.async().getAndPut(null, KEY, Expiry.NEVER).join());

      calls.forEach(call -> assertThatNullPointerException().isThrownBy(call).withMessage("key"));
    }
  }
}
