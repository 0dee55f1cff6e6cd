package dev.quoin.kv.server.cluster;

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

/** A keyspace begins with its first write, in a cluster as in an embedded store. */
class UnknownKeyspacesTest {
  @TempDir Path directory;
  private World world;

  @BeforeEach
  void found() {
    world = new World(directory);
  }

  @AfterEach
  void close() {
    world.close();
  }

  @Test
  void theFirstWriteMakesOneThatTakesAnyBatch() {
    assertThat(world.call(World.put("users", "a", "1"))).isInstanceOf(Response.Written.class);
    assertThat(world.cluster.shardMap().keyspace("users").rule()).isEqualTo(RouteRule.single());
    Batch.Builder batch = Batch.builder();
    for (int i = 0; i < 20; i++) {
      batch.put(utf8("k" + i), utf8("v"));
    }
    assertThat(world.call(new Request.Batch("orders", batch.build())))
        .isInstanceOf(Response.Written.class);
    assertThat(world.call(new Request.Count("orders", KeyRange.all())))
        .isEqualTo(new Response.Counted(20));
  }

  @Test
  void untilThenNothingIsThere() {
    long epoch = world.cluster.shardMap().epoch();
    assertThat(world.call(World.get("users", "a"))).isEqualTo(Response.Found.NOTHING);
    assertThat(world.call(new Request.GetAll("users", List.of(utf8("a")), ReadOptions.DEFAULT)))
        .isEqualTo(new Response.Entries(List.of()));
    assertThat(world.call(new Request.Count("users", KeyRange.all())))
        .isEqualTo(new Response.Counted(0));
    assertThat(world.call(new Request.Delete("users", utf8("a"), DeleteOptions.ALWAYS)))
        .isEqualTo(new Response.Counted(0));
    assertThat(world.call(new Request.DeleteRange("users", KeyRange.all())))
        .isEqualTo(new Response.Removed(0, false));
    assertThat(
            world.pages(World.PLAIN, new Request.Scan("users", Scan.all(), Request.Scan.ALL_PAGES)))
        .containsExactly(new Response.Page(List.of(), false));
    assertThat(world.cluster.shardMap().epoch()).as("reading changes nothing").isEqualTo(epoch);
    assertThat(world.refusal(World.PLAIN, World.get("../x", "a")).code())
        .isEqualTo(ErrorCode.INVALID_ARGUMENT);
  }

  @Test
  void thereAreOnlySoMany() {
    int creation = 0;
    while (world.cluster.shardMap().keyspaces().size() < World.KEYSPACE_LIMIT) {
      world.call(World.put("k" + creation++, "a", "1"));
    }
    KvException refused = world.refusal(World.PLAIN, World.put("another", "a", "1"));
    assertThat(refused.code()).isEqualTo(ErrorCode.TOO_LARGE);
    assertThat(refused.outcome()).isEqualTo(Outcome.NOT_APPLIED);
    assertThat(refused).hasMessageContaining("another");
    assertThat(world.call(World.put("k0", "a", "2"))).isInstanceOf(Response.Written.class);
    world.call(new Request.DropKeyspace("k0"));
    assertThat(world.call(World.put("another", "a", "1"))).isInstanceOf(Response.Written.class);
  }
}
