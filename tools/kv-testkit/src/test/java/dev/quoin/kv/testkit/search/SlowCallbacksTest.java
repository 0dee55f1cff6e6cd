package dev.quoin.kv.testkit.search;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.spi.lease.Leases;
import dev.quoin.kv.spi.runtime.ProcessMemory;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.search.Stack;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SlowCallbacksTest {
  private static final Bytes KEY = Bytes.utf8("key");
  private static final int VALUE_BYTES = 500_000;

  /** Without a limit, the results of this many calls would take 250 MB. */
  private static final int MAX_CALLS = 500;

  private final long budgetBytes = ProcessMemory.limitBytes();

  @TempDir Path directory;

  @AfterEach
  void restoreBudget() {
    ProcessMemory.setLimitBytes(budgetBytes);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void callsAreRejectedWhileTooManyResultsWait(boolean isEmbedded) throws Exception {
    try (Stack stack =
        isEmbedded
            ? new EmbeddedStack(new MmapEngineFactory(), directory)
            : new NodeStack(NettyTransport.NAME, directory)) {
      Keyspace keyspace = stack.kv().keyspace("pages");
      keyspace.put(KEY, Bytes.copyOf(new byte[VALUE_BYTES]));
      ProcessMemory.setLimitBytes(4 << 20);
      CompletableFuture<Boolean> release = new CompletableFuture<>();
      AtomicInteger rejected = new AtomicInteger();
      List<CompletableFuture<Boolean>> calls = new ArrayList<>();
      Thread caller = Thread.currentThread();

      while (rejected.get() == 0 && calls.size() < MAX_CALLS) {
        calls.add(
            keyspace
                .async()
                .get(KEY)
                .handle(
                    (entry, failure) -> {
                      if (failure instanceof KvException why) {
                        assertThat(why.code()).isEqualTo(ErrorCode.OVERLOADED);
                        assertThat(why.outcome()).isEqualTo(Outcome.NOT_APPLIED);
                        return rejected.incrementAndGet() > 0;
                      }
                      return caller.equals(Thread.currentThread()) || release.join();
                    }));
        // Paces the loop, and shows that blocking calls keep working.
        assertThat(keyspace.get(KEY)).isPresent();
      }
      // A lease makes this call after each renewal.
      var tickets = stack.kv().keyspace(Leases.KEYSPACE).async().getAll(List.of(KEY));
      release.complete(true);
      assertThat(tickets.join()).isEmpty();

      assertThat(rejected).hasPositiveValue();
      Awaits.until(() -> calls.stream().allMatch(CompletableFuture::isDone));
      assertThat(calls).allMatch(CompletableFuture::join);
      assertThat(keyspace.async().get(KEY).join()).isPresent();
    }
  }
}
