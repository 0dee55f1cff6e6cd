package dev.quoin.kv.cluster.requests;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.message.Response.Changes.Part;
import dev.quoin.kv.spi.runtime.Platform;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ShardPollTest {
  @Test
  void keepsOneResponseOfLargeChangesBeginningAtItsTurn() {
    Bytes value = Bytes.copyOf(new byte[1_000_000]);
    Response.Changed change =
        new Response.Changed(2, Bytes.utf8("k"), value, new Version(1, 0), 1, null);
    List<Query.ReadChanges> queries =
        LongStream.range(0, 50)
            .mapToObj(group -> new Query.ReadChanges(1, KeyRange.all(), group, 1, false, 1, 0))
            .toList();
    ShardPoll poll =
        new ShardPoll(
            query -> CompletableFuture.completedFuture(new Part(query.group(), 2, List.of(change))),
            Platform.system().clock(),
            queries,
            48);

    assertThat(poll.start().join()).map(Part::group).containsExactly(0L, 1L, 48L, 49L);
  }
}
