package dev.quoin.kv.netty.text;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import org.junit.jupiter.api.Test;

final class CommandBatchTest {
  @Test
  void maxNumberOfCommandsPerBatchShrinksWhenRepliesAreLarge() {
    BatchLimit limit = new BatchLimit();
    limit.update(1, 1 << 20);
    assertThat(limit.parts()).isEqualTo(1);
    limit.update(1, 10);
    assertThat(limit.parts()).isEqualTo(64);
    limit.update(4, 4 * (16 << 10));
    assertThat(limit.parts()).isEqualTo(16);
  }

  @Test
  void commandBatchRejectsDuplicateKeysLocalRepliesAndCommandsOverItsSizeLimit() {
    Step.Call first = getCall(Bytes.utf8("a"));
    CommandBatch batch = new CommandBatch(first, 3);
    assertThat(batch.add(getCall(Bytes.utf8("a")))).isFalse();
    assertThat(batch.add(getCall(Bytes.utf8("b")))).isTrue();
    assertThat(batch.add((Step.Reply) out -> {})).isFalse();
    assertThat(batch.add(getCall(Bytes.utf8("c")))).isTrue();
    assertThat(batch.add(getCall(Bytes.utf8("d")))).isFalse();
    assertThat(batch.size()).isEqualTo(3);
  }

  private static Step.Call getCall(Bytes key) {
    Request request = new Request.Get("default", key, dev.quoin.kv.ReadOptions.DEFAULT);
    return new Step.Call() {
      @Override
      public Request request() {
        return request;
      }

      @Override
      public Step onResponse(Response response, io.netty.buffer.ByteBuf out) {
        return null;
      }
    };
  }
}
