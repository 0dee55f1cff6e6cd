package dev.quoin.kv.cluster.requests;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Batch;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.RouteRule;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The first write creates a keyspace, in a cluster as in an embedded store. */
class UnknownKeyspacesTest {
  @TempDir Path directory;
  private ClusterFixture fixture;

  @BeforeEach
  void open() {
    fixture = new ClusterFixture(directory);
  }

  @AfterEach
  void close() {
    fixture.close();
  }

  @Test
  void firstWriteToAnUnknownKeyspaceCreatesItOnASingleShard() {
    assertThat(fixture.call(ClusterFixture.put("users", "a", "1")))
        .isInstanceOf(Response.Written.class);
    assertThat(fixture.cluster.shardMap().keyspace("users").rule()).isEqualTo(RouteRule.single());
    Batch.Builder batch = Batch.builder();
    for (int i = 0; i < 20; i++) {
      batch.put(utf8("k" + i), utf8("v"));
    }
    assertThat(fixture.call(new Request.Batch("orders", batch.build())))
        .isInstanceOf(Response.Written.class);
    assertThat(fixture.call(new Request.Count("orders", KeyRange.all())))
        .isEqualTo(new Response.Counted(20));
  }

  @Test
  void readsAndDeletesTreatAnUnknownKeyspaceAsEmptyAndDoNotCreateIt() {
    long epoch = fixture.cluster.shardMap().epoch();
    assertThat(fixture.call(ClusterFixture.get("users", "a"))).isEqualTo(Response.Found.NOTHING);
    assertThat(fixture.call(new Request.GetAll("users", List.of(utf8("a")), ReadOptions.DEFAULT)))
        .isEqualTo(new Response.Entries(List.of()));
    assertThat(fixture.call(new Request.Count("users", KeyRange.all())))
        .isEqualTo(new Response.Counted(0));
    assertThat(fixture.call(new Request.Delete("users", utf8("a"), DeleteOptions.ALWAYS)))
        .isEqualTo(new Response.Counted(0));
    assertThat(fixture.call(new Request.DeleteRange("users", KeyRange.all())))
        .isEqualTo(new Response.Removed(0, false));
    assertThat(
            fixture.pages(
                ClusterFixture.NO_SESSION,
                new Request.Scan("users", Scan.all(), Request.Scan.ALL_PAGES)))
        .containsExactly(new Response.Page(List.of(), false));
    assertThat(fixture.cluster.shardMap().epoch()).as("reading changes nothing").isEqualTo(epoch);
    assertThat(fixture.failureOf(ClusterFixture.NO_SESSION, ClusterFixture.get("../x", "a")).code())
        .isEqualTo(ErrorCode.INVALID_ARGUMENT);
  }

  @Test
  void writeToANewKeyspaceIsRejectedAtTheKeyspaceLimit() {
    int created = 0;
    while (fixture.cluster.shardMap().keyspaces().size() < ClusterFixture.KEYSPACE_LIMIT) {
      fixture.call(ClusterFixture.put("k" + created++, "a", "1"));
    }
    KvException failure =
        fixture.failureOf(ClusterFixture.NO_SESSION, ClusterFixture.put("another", "a", "1"));
    assertThat(failure.code()).isEqualTo(ErrorCode.TOO_LARGE);
    assertThat(failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
    assertThat(failure).hasMessageContaining("another");
    assertThat(fixture.call(ClusterFixture.put("k0", "a", "2")))
        .isInstanceOf(Response.Written.class);
    fixture.call(new Request.DropKeyspace("k0"));
    assertThat(fixture.call(ClusterFixture.put("another", "a", "1")))
        .isInstanceOf(Response.Written.class);
  }
}
