package dev.quoin.kv.cluster.requests;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Scan;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ReadToken;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MergedPagesTest {
  private static final int COUNT = 600;
  private static final String VALUE = "v".repeat(200);

  @TempDir Path directory;
  private ClusterFixture fixture;

  @BeforeEach
  void open() {
    fixture = new ClusterFixture(directory);
    for (int i = 0; i < COUNT; i++) {
      fixture.call(ClusterFixture.put("default", key(i), VALUE));
    }
  }

  @AfterEach
  void close() {
    fixture.close();
  }

  private static String key(int number) {
    return "k%04d".formatted(number);
  }

  private static List<Bytes> keys(int from, int to) {
    List<Bytes> keys = new ArrayList<>();
    for (int i = from; i < to; i++) {
      keys.add(utf8(key(i)));
    }
    return keys;
  }

  private List<Response.Page> pages(Scan scan) {
    Request.Scan request = new Request.Scan("default", scan, Request.Scan.ALL_PAGES);
    return fixture.pages(ClusterFixture.NO_SESSION, request).stream()
        .map(page -> (Response.Page) page)
        .toList();
  }

  private List<Bytes> read(Scan scan) {
    return pages(scan).stream().flatMap(page -> page.entries().stream()).map(Entry::key).toList();
  }

  @Test
  void scanMergesTheKeysOfAllShardsInOrder() {
    List<Bytes> all = keys(0, COUNT);
    List<Bytes> reversed = new ArrayList<>(all);
    Collections.reverse(reversed);
    for (int bytes : new int[] {1, 1000, 30_000, 100_000, Integer.MAX_VALUE}) {
      Scan scan = Scan.all().pageBytes(bytes);
      assertThat(read(scan)).as("pages of %d bytes", bytes).isEqualTo(all);
      assertThat(read(scan.reversed())).isEqualTo(reversed);
      assertThat(read(scan.limit(33))).isEqualTo(all.subList(0, 33));
      assertThat(read(scan.within(KeyRange.of(utf8(key(7)), utf8(key(99))))))
          .isEqualTo(keys(7, 99));
    }
    assertThat(pages(Scan.all().limit(0))).containsExactly(new Response.Page(List.of(), false));
  }

  @Test
  void multiShardScanReturnsPagesOfAboutTheRequestedByteSize() {
    assertThat(pages(Scan.all().pageBytes(1)).get(0).entries()).hasSize(1);
    List<Response.Page> pages = pages(Scan.all().pageBytes(41_000));
    assertThat(pages).hasSizeBetween(3, 6);
    assertThat(pages.get(0).more()).isTrue();
    assertThat(pages.getLast().more()).isFalse();
  }

  @Test
  void multiShardScanRequestsLargerPagesFromTheShardThatFilledTheLastPage() {
    // Each shard first gets a quarter of the page; later shares follow where the keys were.
    FakeShard shard = fixture.shardOf("tag", "{x}");
    for (int i = 0; i < COUNT; i++) {
      fixture.call(ClusterFixture.put("tag", "a{x}" + key(i), VALUE));
    }
    fixture.pages(
        ClusterFixture.NO_SESSION, new Request.Scan("tag", Scan.all().pageBytes(70_000), 2));
    assertThat(shard.reads).extracting(MergedPagesTest::pageBytes).containsExactly(17_500, 70_000);
    for (FakeShard other : fixture.cluster.shards.values()) {
      if (other != shard) {
        assertThat(pageBytes(other.reads.get(1))).isEqualTo(16 << 10);
      }
    }
  }

  private static int pageBytes(FakeShard.Read read) {
    return ((Query.ReadPage) read.query()).scan().pageBytes();
  }

  @Test
  void scanStopsAtTheRequestedPageCountAndReturnsAReadToken() {
    Request.Scan two = new Request.Scan("default", Scan.all().pageBytes(1000), 2);
    List<Response> pages =
        fixture.pages(ClusterFixture.context(ReadToken.NOTHING.encode(), 0, 0), two);
    assertThat(pages).hasSize(2);
    Response.Seen last = (Response.Seen) pages.get(1);
    assertThat(((Response.Page) last.response()).more()).isTrue();
    assertThat(ReadToken.decode(last.token()).seen())
        .hasSize(FakeCluster.SHARDS + 1)
        .containsKey(ReadToken.HISTORY_GROUP);
  }

  @Test
  void followerRedirectsASingleShardScanFromAShardAwareClientToTheLeader() {
    FakeShard shard = fixture.shardOf("single", "");
    shard.leader = "n3";
    long epoch = fixture.cluster.shardMap().epoch();
    Request.Scan scan = new Request.Scan("single", Scan.all(), Request.Scan.ALL_PAGES);
    assertThat(fixture.pages(ClusterFixture.context(null, epoch, 0), scan))
        .containsExactly(new Response.Moved(shard.group(), "n3", epoch));
    assertThat(fixture.pages(ClusterFixture.NO_SESSION, scan))
        .containsExactly(new Response.Page(List.of(), false));
  }

  @Test
  void scanFailsWhenOneShardIsUnavailable() {
    fixture.shardOf("default", "a").failure =
        KvException.notApplied(ErrorCode.UNAVAILABLE, "no leader");
    Assertions.assertThatThrownBy(() -> pages(Scan.all())).hasMessage("no leader");
  }
}
