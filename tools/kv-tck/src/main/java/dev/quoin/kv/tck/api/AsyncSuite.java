package dev.quoin.kv.tck.api;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the asynchronous operations. */
abstract class AsyncSuite extends KvSuite {
  AsyncSuite(KvTck subject) {
    super(subject);
  }

  private static ErrorCode codeOf(CompletableFuture<?> future) {
    Throwable failure = future.handle((answer, thrown) -> thrown).join();
    assertThat(failure).isInstanceOf(KvException.class);
    return ((KvException) failure).code();
  }

  @Test
  void asyncOperationsBehaveLikeTheirBlockingVariants() {
    AsyncKeyspace async = users.async();
    assertThat(async.name()).isEqualTo("users");
    assertThat(async.timeout()).isEqualTo(users.timeout());
    assertThat(async.withTimeout(Duration.ofSeconds(3)).timeout()).isEqualTo(Duration.ofSeconds(3));
    Version first = async.put(utf8("a"), utf8("1")).join();
    Entry entry = new Entry(utf8("a"), utf8("1"), first);
    assertThat(async.get(utf8("a")).join()).contains(entry);
    assertThat(async.getAll(List.of(utf8("a"))).join()).containsEntry(utf8("a"), entry);
    assertThat(async.putIfAbsent(utf8("a"), utf8("2")).join()).isEmpty();
    Optional<Version> set = async.compareAndSet(utf8("a"), first, utf8("2")).join();
    assertThat(set).isPresent();
    assertThat(async.count(KeyRange.all()).join()).isEqualTo(1);
    assertThat(async.batch(Batch.builder().put(utf8("b"), utf8("3")).build()).join())
        .isGreaterThan(set.orElseThrow());
    assertThat(async.scan(Scan.all()).join().entries()).hasSize(2);
    assertThat(async.delete(utf8("b")).join()).isTrue();
    assertThat(async.deleteRange(KeyRange.all()).join()).isEqualTo(1);
    assertThat(users.count(KeyRange.all())).isZero();
  }

  @Test
  void futureCallbacksMayMakeBlockingCallsWithoutDeadlock() {
    users.put(utf8("a"), utf8("b"));
    users.put(utf8("b"), utf8("c"));
    AsyncKeyspace async = users.async();
    List<CompletableFuture<Bytes>> chains = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      chains.add(
          async
              .get(utf8("a"))
              .thenApply(found -> users.get(found.orElseThrow().value()).orElseThrow().value()));
      chains.add(
          async
              .get(utf8("a"))
              .thenApply(found -> async.get(found.orElseThrow().value()).join())
              .thenApply(found -> found.orElseThrow().value()));
    }
    for (CompletableFuture<Bytes> chain : chains) {
      assertThat(chain).succeedsWithin(30, TimeUnit.SECONDS).isEqualTo(utf8("c"));
    }
  }

  @Test
  void asyncKeyspaceReportsErrorsThroughTheFutureInsteadOfThrowing() {
    AsyncKeyspace async = users.async();
    Version first = async.put(utf8("a"), utf8("1")).join();
    async.put(utf8("a"), utf8("2")).join();
    assertThat(codeOf(async.put(utf8("a"), utf8("3"), PutOptions.ifVersion(first))))
        .isEqualTo(ErrorCode.CONDITION_FAILED);
    assertThat(codeOf(async.put(Bytes.EMPTY, utf8("3")))).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    kv.close();
    assertThat(codeOf(async.get(utf8("a")))).isEqualTo(ErrorCode.CLOSED);
  }

  @Test
  void manyConcurrentAsyncCallsAllComplete() {
    AsyncKeyspace async = users.async();
    List<CompletableFuture<Version>> writes = new ArrayList<>();
    for (int i = 0; i < 2_000; i++) {
      writes.add(async.put(key(i), utf8("v" + i)));
    }
    // Writes of different keys may share a version, as when a client batches them.
    List<Version> versions = writes.stream().map(CompletableFuture::join).toList();
    List<CompletableFuture<Optional<Entry>>> reads = new ArrayList<>();
    for (int i = 0; i < 2_000; i++) {
      reads.add(async.get(key(i)));
    }
    for (int i = 0; i < reads.size(); i++) {
      assertThat(reads.get(i).join()).contains(new Entry(key(i), utf8("v" + i), versions.get(i)));
    }
  }

  @Test
  void cancellingAFutureLeavesTheStoreUsable() {
    AsyncKeyspace async = users.async();
    CompletableFuture<Version> cancelled = async.put(utf8("a"), utf8("1"));
    cancelled.cancel(false);
    assertThat(cancelled).isDone();
    Version version = async.put(utf8("b"), utf8("2")).join();
    assertThat(async.get(utf8("b")).join()).contains(new Entry(utf8("b"), utf8("2"), version));
  }
}
