package dev.quoin.kv.netty.text;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import org.junit.jupiter.api.Test;

final class CommandBatchTest {
  @Test
  void fewTravelTogetherWhereRepliesAreLarge() {
    GatherLimit limit = new GatherLimit();
    limit.learn(1, 1 << 20);
    assertThat(limit.parts()).isEqualTo(1);
    limit.learn(1, 10);
    assertThat(limit.parts()).isEqualTo(64);
    limit.learn(4, 4 * (16 << 10));
    assertThat(limit.parts()).isEqualTo(16);
  }

  @Test
  void gatheredKeysAreDifferent() {
    Step.Ask first = asking(Bytes.utf8("a"));
    CommandBatch gathered = new CommandBatch(first, 3);
    assertThat(gathered.add(asking(Bytes.utf8("a")))).isFalse();
    assertThat(gathered.add(asking(Bytes.utf8("b")))).isTrue();
    assertThat(gathered.add((Step.Reply) out -> {})).isFalse();
    assertThat(gathered.add(asking(Bytes.utf8("c")))).isTrue();
    assertThat(gathered.add(asking(Bytes.utf8("d")))).isFalse();
    assertThat(gathered.size()).isEqualTo(3);
  }

  private static Step.Ask asking(Bytes key) {
    Request request = new Request.Get("default", key, dev.quoin.kv.ReadOptions.DEFAULT);
    return new Step.Ask() {
      @Override
      public Request request() {
        return request;
      }

      @Override
      public Step answered(Response response, io.netty.buffer.ByteBuf out) {
        return null;
      }
    };
  }
}
