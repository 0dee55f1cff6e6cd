package dev.quoin.kv.netty.text;

import static io.netty.buffer.Unpooled.EMPTY_BUFFER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class CommandBatchTest {
  private static final Response BUSY =
      new Response.Failed(ErrorCode.OVERLOADED, Outcome.NOT_APPLIED, "no room");

  private final List<Response> replies = new ArrayList<>();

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
    Step.Call first = call(get("a"));
    CommandBatch batch = new CommandBatch(first, 3);
    assertThat(batch.add(call(get("a")))).isFalse();
    assertThat(batch.add(call(get("b")))).isTrue();
    assertThat(batch.add((Step.Reply) out -> {})).isFalse();
    assertThat(batch.add(call(get("c")))).isTrue();
    assertThat(batch.add(call(get("d")))).isFalse();
    assertThat(batch.size()).isEqualTo(3);
  }

  private static Request get(String key) {
    return new Request.Get("default", Bytes.utf8(key), ReadOptions.DEFAULT);
  }

  private Step.Call call(Request request) {
    return new Step.Call() {
      @Override
      public Request request() {
        return request;
      }

      @Override
      public Step onResponse(Response response, io.netty.buffer.ByteBuf out) {
        replies.add(response);
        return null;
      }
    };
  }

  private CommandBatch batchOf(Request... requests) {
    List<Step.Call> calls = Stream.of(requests).map(this::call).toList();
    CommandBatch batch = new CommandBatch(calls.get(0), calls.size());
    calls.stream().skip(1).forEach(batch::add);
    return batch;
  }

  @Test
  void readThatDidNotFitInItsBatchRunsOnceMoreInItsPlaceButAWriteDoesNot() {
    Request delete = new Request.Delete("default", Bytes.utf8("c"), DeleteOptions.ALWAYS);
    CommandBatch batch = batchOf(get("a"), get("b"), delete, get("d"));
    Response done = Response.Done.INSTANCE;
    Response found = Response.Found.NOTHING;

    Step.Call first =
        (Step.Call)
            batch.onResponse(new Response.Many(List.of(done, BUSY, BUSY, BUSY)), EMPTY_BUFFER);
    assertThat(first.request()).isEqualTo(get("b"));
    Step.Call second = (Step.Call) first.onResponse(found, EMPTY_BUFFER);
    assertThat(second.request()).isEqualTo(get("d"));

    assertThat(second.onResponse(BUSY, EMPTY_BUFFER)).isNull();
    assertThat(replies).containsExactly(done, found, BUSY, BUSY);
  }

  @Test
  void batchThatWasRejectedAsAWholeRepeatsNothing() {
    assertThat(batchOf(get("a"), get("b")).onResponse(BUSY, EMPTY_BUFFER)).isNull();
    assertThat(replies).containsExactly(BUSY, BUSY);
  }
}
