package dev.quoin.kv.listener.text;

import static io.netty.buffer.Unpooled.EMPTY_BUFFER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Version;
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

  private static Response found(int bytes) {
    return new Response.Found(
        new Entry(Bytes.utf8("k"), Bytes.copyOf(new byte[bytes]), new Version(1, 0)));
  }

  @Test
  void largeValuesAreNotHeldBehindARepeatedReadButSmallOnesAre() {
    CommandBatch batch = batchOf(get("a"), get("b"), get("c"), get("d"), get("e"));
    Response large = found(200_000);
    Response small = found(100);
    Response again = found(1);

    Step.Call first =
        (Step.Call)
            batch.onResponse(
                new Response.Many(List.of(large, BUSY, large, large, small)), EMPTY_BUFFER);
    assertThat(first.request()).isEqualTo(get("b"));
    Step.Call second = (Step.Call) first.onResponse(again, EMPTY_BUFFER);
    assertThat(second.request()).isEqualTo(get("d"));

    assertThat(second.onResponse(again, EMPTY_BUFFER)).isNull();
    assertThat(replies).containsExactly(large, again, large, again, small);
  }

  @Test
  void batchWithoutAFollowUpRepeatsNoReadWhateverItsSize() {
    Response large = found(400_000);
    Response both = new Response.Many(List.of(large, large));
    assertThat(batchOf(get("a"), get("b")).onResponse(both, EMPTY_BUFFER)).isNull();
    assertThat(replies).containsExactly(large, large);
  }
}
