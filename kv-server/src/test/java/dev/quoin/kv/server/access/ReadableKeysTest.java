package dev.quoin.kv.server.access;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.server.dispatch.FakeResponder;
import dev.quoin.kv.spi.message.ClusterStatus;
import dev.quoin.kv.spi.message.Overview;
import dev.quoin.kv.spi.message.Overview.SlowCall;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ShardMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** An administrator sees all slow calls, but their keys only with read permission. */
final class ReadableKeysTest {
  private static final Rights RIGHTS =
      new Rights(List.of(Grant.parse("admin:*"), Grant.parse("read:users/eu-")));

  private static SlowCall call(String key) {
    return new SlowCall(1, 2, "n1", "resp", "get", "users", utf8(key), "ok");
  }

  @Test
  void overviewRequiresAdminAndHidesSlowCallKeysTheUserCannotRead() throws Exception {
    ShardMap emptyMap = new ShardMap("", 0, Map.of(), Map.of(), Map.of());
    List<SlowCall> slowest = List.of(call("eu-1"), call("us-1"), call("us-2").withoutKey());
    Overview all =
        new Overview("n1", ClusterStatus.of(emptyMap, Map.of()), List.of(), List.of(), slowest);
    FakeResponder caller = new FakeResponder();
    ReadableKeys.of(new Request.GetOverview(), RIGHTS, caller).answer(new Response.Told(all), true);
    Response.Told response = (Response.Told) caller.answers().get(0);
    assertThat(response.overview().slowest())
        .containsExactly(call("eu-1"), call("us-1").withoutKey(), call("us-2").withoutKey());
    assertThat(ReadableKeys.of(new Request.Describe(), RIGHTS, caller)).isSameAs(caller);
    assertThat(RIGHTS.missing(new Request.GetOverview())).isNull();
    assertThat(
            new Rights(List.of(Grant.parse("read,write:*")))
                .missing(new Request.Export(Bytes.EMPTY)))
        .isEqualTo("admin:*");
    assertThat(new Rights(List.of(Grant.parse("read,write:*"))).missing(new Request.GetOverview()))
        .isEqualTo("admin:*");
  }
}
