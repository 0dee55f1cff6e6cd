package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.core.ServedStore.delete;
import static dev.quoin.kv.core.ServedStore.putIfAbsent;
import static dev.quoin.kv.tck.internal.Failures.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.tck.internal.Stores;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.stream.Stream;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreServiceTest {
  @TempDir Path directory;
  private ServedStore store;

  @BeforeEach
  void open() {
    store = new ServedStore(Stores.engine(directory.resolve("e")));
  }

  @AfterEach
  void close() {
    store.close();
  }

  private Response get(String key) {
    return store.execute(new Request.Get("k", utf8(key), ReadOptions.DEFAULT));
  }

  private Version put(String key, String value) {
    return ((Response.Written) store.execute(ServedStore.put(key, value))).version();
  }

  @Test
  void requestsAndTheEmbeddedApiSeeEachOthersWrites() {
    Version version = put("a", "1");
    assertThat(store.kv.keyspace("k").get(utf8("a")))
        .contains(new Entry(utf8("a"), utf8("1"), version));
    store.kv.keyspace("k").put(utf8("b"), utf8("2"));
    assertThat(((Response.Found) get("b")).entry().value()).isEqualTo(utf8("2"));
    assertThat(get("c")).isEqualTo(Response.Found.NOTHING);
  }

  @Test
  void standaloneNodeRejectsClusterRequestsAsUnsupported() {
    List<Request> requests =
        List.of(
            new Request.GetShardMap(0),
            new Request.ListReplicas(),
            new Request.ChangeNode("n", Request.NodeChange.ADD, false));
    for (Request request : requests) {
      KvException rejected = failureOf(() -> store.execute(request));
      assertThat(rejected.code()).isEqualTo(ErrorCode.UNSUPPORTED);
      assertThat(rejected)
          .hasMessage("%s needs a cluster, but this is a standalone node", request.type().label());
    }
  }

  @Test
  void putCreatesAKeyspaceButGetAndDeleteDoNot() {
    assertThat(get("a")).isEqualTo(Response.Found.NOTHING);
    assertThat(store.execute(delete("a"))).isEqualTo(new Response.Counted(0));
    assertThat(store.execute(new Request.DeleteRange("k", KeyRange.all())))
        .isEqualTo(new Response.Removed(0, false));
    assertThat(store.execute(new Request.ListKeyspaces())).isEqualTo(new Response.Names(List.of()));
    put("a", "1");
    assertThat(store.execute(new Request.ListKeyspaces()))
        .isEqualTo(new Response.Names(List.of("k")));
    KvException rejected =
        failureOf(() -> store.execute(new Request.Get("../k", utf8("a"), ReadOptions.DEFAULT)));
    assertThat(rejected.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT);
  }

  @Test
  void failedConditionalWriteReturnsTheCurrentVersionInsteadOfThrowing() {
    Version first = put("a", "1");
    assertThat(store.execute(putIfAbsent("a", "2"))).isEqualTo(new Response.ConditionFailed(first));
    Version other = new Version(first.index() + 1000, 0);
    assertThat(
            store.execute(new Request.Put("k", utf8("x"), utf8("2"), PutOptions.ifVersion(other))))
        .isEqualTo(new Response.ConditionFailed(null));
    assertThat(store.execute(new Request.Delete("k", utf8("a"), DeleteOptions.ifVersion(other))))
        .isEqualTo(new Response.ConditionFailed(first));
    assertThat(store.execute(new Request.Delete("none", utf8("a"), DeleteOptions.ifVersion(other))))
        .isEqualTo(new Response.ConditionFailed(null));
    assertThat(store.execute(new Request.Delete("k", utf8("a"), DeleteOptions.ifVersion(first))))
        .isEqualTo(new Response.Counted(1));
    assertThat(store.execute(delete("a"))).isEqualTo(new Response.Counted(0));
  }

  @Test
  void batchWritesAreVisibleToLaterReadRequests() {
    Batch batch =
        Batch.builder()
            .put(utf8("a"), utf8("1"))
            .put(utf8("b"), utf8("2"))
            .delete(utf8("c"))
            .build();
    Version version = ((Response.Written) store.execute(new Request.Batch("k", batch))).version();
    assertThat(store.execute(new Request.Count("k", KeyRange.all())))
        .isEqualTo(new Response.Counted(2));
    List<Bytes> keys = List.of(utf8("b"), utf8("x"), utf8("a"));
    assertThat(store.execute(new Request.GetAll("k", keys, ReadOptions.DEFAULT)))
        .isEqualTo(
            new Response.Entries(
                List.of(
                    new Entry(utf8("b"), utf8("2"), version),
                    new Entry(utf8("a"), utf8("1"), version))));
    assertThat(((Response.Described) store.execute(new Request.Describe())).facts())
        .containsEntry("engine", "reference")
        .containsEntry("keyspaces", "1");
    assertThat(store.execute(new Request.Ping())).isEqualTo(Response.Done.INSTANCE);
  }

  @Test
  void getAllMultiGetAndScanResponsesAreLimitedInSize() {
    int length = 1 << 20;
    String large = "v".repeat(length);
    List<Bytes> keys = new ArrayList<>();
    List<Request> gets = new ArrayList<>();
    for (int i = 0; i < 17; i++) {
      put("k" + i, large);
      keys.add(utf8("k" + i));
      gets.add(new Request.Get("k", utf8("k" + i), ReadOptions.DEFAULT));
    }
    KvException rejected =
        failureOf(() -> store.execute(new Request.GetAll("k", keys, ReadOptions.DEFAULT)));
    assertThat(rejected.code()).isEqualTo(ErrorCode.TOO_LARGE);
    Response.Many many = (Response.Many) store.execute(new Request.Many(gets));
    assertThat(many.responses().stream().filter(Response.Found.class::isInstance)).hasSize(15);
    assertThat(many.responses().stream().filter(Response.Failed.class::isInstance))
        .allSatisfy(
            failed -> assertThat(((Response.Failed) failed).toException().isRetryable()).isTrue());
    PagedScan scan =
        store.service.scan(
            store.context(),
            new Request.Scan("k", Scan.all().pageBytes(1 << 30), Request.Scan.ALL_PAGES));
    assertThat(scan.next().entries()).hasSize(2);
  }

  @Test
  void rangeDeletionRequestRemovesALimitedNumberOfKeysAndReportsIfMoreRemain() {
    Batch.Builder batch = Batch.builder();
    for (int i = 0; i < 2 * KeyspaceWrites.REMOVED_PER_STEP; i++) {
      batch.put(utf8("k%06d".formatted(i)), Bytes.EMPTY);
    }
    store.execute(new Request.Batch("k", batch.build()));
    Request step = new Request.DeleteRange("k", KeyRange.all());
    assertThat(store.execute(step))
        .isEqualTo(new Response.Removed(KeyspaceWrites.REMOVED_PER_STEP, true));
    assertThat(store.execute(step))
        .isEqualTo(new Response.Removed(KeyspaceWrites.REMOVED_PER_STEP, false));
    assertThat(store.execute(step)).isEqualTo(new Response.Removed(0, false));
    assertThat(store.execute(new Request.DeleteRange("k", KeyRange.of(utf8("b"), utf8("a")))))
        .isEqualTo(new Response.Removed(0, false));
  }

  @Test
  void scanReturnsPagesUpToTheRequestedPageCount() {
    for (int i = 0; i < 10; i++) {
      put("k" + i, "12345678");
    }
    Scan pagesOfThree = Scan.all().pageBytes(30);
    PagedScan all =
        store.service.scan(
            store.context(), new Request.Scan("k", pagesOfThree, Request.Scan.ALL_PAGES));
    List<String> found = new ArrayList<>();
    int pages = 0;
    while (all.hasNext()) {
      Response.Page page = all.next();
      page.entries().forEach(entry -> found.add(entry.key().toUtf8()));
      assertThat(page.more()).isEqualTo(all.hasNext());
      pages++;
    }
    assertThat(pages).isEqualTo(4);
    assertThat(found)
        .containsExactlyElementsOf(
            Stream.iterate(0, i -> i + 1).limit(10).map(i -> "k" + i).toList());
    Assertions.assertThatThrownBy(all::next).isInstanceOf(NoSuchElementException.class);
    PagedScan two =
        store.service.scan(store.context(), new Request.Scan("k", pagesOfThree.reversed(), 2));
    two.next();
    assertThat(two.next().more()).isTrue();
    assertThat(two.hasNext()).isFalse();
    assertThat(store.execute(new Request.Scan("none", Scan.all(), 1)))
        .isEqualTo(new Response.Page(List.of(), false));
  }

  @Test
  void operationsInOneRequestFailIndependentlyAndAreDeduplicatedOnRetry() {
    store.openSession();
    List<Request> parts =
        List.of(
            ServedStore.put("a", "1"),
            ServedStore.put("", "2"),
            putIfAbsent("b", "3"),
            new Request.Get("k", utf8("a"), ReadOptions.DEFAULT),
            delete("a"));
    Response.Many many = (Response.Many) store.executeInSession(1, 0, new Request.Many(parts));
    assertThat(many.responses()).hasSize(5);
    assertThat(((Response.Failed) many.responses().get(1)).code())
        .isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(((Response.Found) many.responses().get(3)).entry().value()).isEqualTo(utf8("1"));
    assertThat(many.responses().get(4)).isEqualTo(new Response.Counted(1));
    Response.Many again = (Response.Many) store.executeInSession(1, 0, new Request.Many(parts));
    for (int written : new int[] {0, 2, 4}) {
      assertThat(again.responses().get(written)).isEqualTo(many.responses().get(written));
    }
    assertThat(store.executeInSession(4, 0, delete("zzz")))
        .as("sequence 4 belongs to the delete, the fourth write")
        .isEqualTo(new Response.Counted(1));
  }

  @Test
  void countAndMultiOperationRequestsFailOnceTheirDeadlineHasPassed() {
    for (int i = 0; i < 300; i++) {
      put("k" + i, "1");
    }
    RequestContext late = RequestContext.until(System.nanoTime() - 1);
    KvException failed =
        failureOf(() -> store.service.execute(late, new Request.Count("k", KeyRange.all())));
    assertThat(failed.code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
    assertThat(failed.outcome()).isEqualTo(Outcome.NOT_APPLIED);
    Response.Many many =
        (Response.Many)
            store.service.execute(late, new Request.Many(List.of(ServedStore.put("x", "1"))));
    assertThat(((Response.Failed) many.responses().get(0)).code())
        .isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
    assertThat(get("x")).isEqualTo(Response.Found.NOTHING);
  }

  @Test
  void requestToAClosedStoreFailsWithAClosedError() {
    store.close();
    KvException failed = failureOf(() -> get("a"));
    assertThat(failed.code()).isEqualTo(ErrorCode.CLOSED);
  }

  @Test
  void putsInOneRequestApplyInOrderAndEachGetsItsOwnResponse() {
    put("a", "0");
    Request tooLong =
        new Request.Put("k", Bytes.copyOf(new byte[500]), utf8("1"), PutOptions.ALWAYS);
    List<Request> parts =
        List.of(
            ServedStore.put("a", "1"),
            ServedStore.put("b", "1"),
            ServedStore.put("a", "2"),
            putIfAbsent("a", "3"),
            ServedStore.put("c", "1"),
            tooLong,
            new Request.Put("other", utf8("a"), utf8("1"), PutOptions.ALWAYS),
            ServedStore.put("d", "1"),
            new Request.Get("k", utf8("d"), ReadOptions.DEFAULT));
    List<Response> responses = ((Response.Many) store.execute(new Request.Many(parts))).responses();
    assertThat(responses)
        .extracting(response -> response.getClass().getSimpleName())
        .containsExactly(
            "Written",
            "Written",
            "Written",
            "ConditionFailed",
            "Written",
            "Failed",
            "Written",
            "Written",
            "Found");
    List<Version> versions =
        responses.subList(0, 3).stream().map(it -> ((Response.Written) it).version()).toList();
    assertThat(versions).isSorted().doesNotHaveDuplicates();
    assertThat(responses.get(3)).isEqualTo(new Response.ConditionFailed(versions.get(2)));
    assertThat(store.kv.keyspace("k").get(utf8("a")))
        .contains(new Entry(utf8("a"), utf8("2"), versions.get(2)));
    assertThat(store.kv.keyspace("k").get(utf8("b")))
        .contains(new Entry(utf8("b"), utf8("1"), versions.get(1)));
  }
}
