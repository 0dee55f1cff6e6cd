package dev.quoin.kv.listener.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.tck.internal.TestJvm;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MemoryBudgetTest {
  private static KvException refusal() {
    return KvException.notApplied(ErrorCode.OVERLOADED, "over budget");
  }

  private static Response found(int bytes) {
    Bytes value = Bytes.copyOf(new byte[bytes]);
    return new Response.Found(new Entry(Bytes.utf8("k"), value, new Version(1, 0)));
  }

  private static Response transacted(Response... parts) {
    return new Response.Transacted(Response.Transacted.SUCCEEDED, List.of(parts));
  }

  @Test
  void exhaustedMemoryBudgetRejectsLargeReservationsButAdmitsSmallOnes() {
    MemoryBudget memory = new MemoryBudget(100_000);
    MemoryReservation first = new MemoryReservation(memory);
    MemoryReservation second = new MemoryReservation(memory);
    assertThat(first.resize(80_000)).isTrue();
    assertThat(memory.isLow()).isTrue();
    assertThat(second.resize(20_001)).isFalse();
    assertThat(second.bytes()).isZero();
    assertThat(second.resize(MemoryBudget.SMALL_BYTES)).as("a small request").isTrue();
    assertThat(first.resize(70_000)).isTrue();
    assertThat(second.resize(20_001)).isTrue();
    first.record(0);
    second.record(0);
    assertThat(memory.heldBytes()).isZero();
  }

  @Test
  void responseOverTheMemoryBudgetIsReplacedByAnOverloadError() {
    MemoryBudget memory = new MemoryBudget(10_000);
    assertThat(ResponseFilter.admit(memory, found(9_000), MemoryBudgetTest::refusal))
        .isEqualTo(found(9_000));
    Response refused = Response.Failed.of(refusal());
    assertThat(ResponseFilter.admit(memory, found(10_000), MemoryBudgetTest::refusal))
        .isEqualTo(refused);
    Response written = new Response.Written(new Version(1, 0));
    assertThat(
            ResponseFilter.admit(
                memory,
                new Response.Many(List.of(written, found(9_000), found(9_000), found(10))),
                MemoryBudgetTest::refusal))
        .isEqualTo(new Response.Many(List.of(written, found(9_000), refused, found(10))));
    assertThat(ResponseFilter.admit(memory, transacted(found(10_000)), MemoryBudgetTest::refusal))
        .isEqualTo(refused);
  }

  @Test
  void responseOfAWriteIsKeptOverTheBudgetAlsoWithATokenAndInABatch() {
    MemoryBudget memory = new MemoryBudget(10_000);
    Response wrote = transacted(Response.Done.INSTANCE, found(10_000));
    for (Response response : List.of(wrote, new Response.Many(List.of(wrote)))) {
      Response withToken = new Response.Seen(response, Bytes.utf8("token"));
      assertThat(ResponseFilter.admit(memory, response, MemoryBudgetTest::refusal))
          .isEqualTo(response);
      assertThat(ResponseFilter.admit(memory, withToken, MemoryBudgetTest::refusal))
          .isEqualTo(withToken);
    }
  }

  @ParameterizedTest
  @CsvSource({
    // heap, direct memory (0 for the JVM's default), largest request and limit, all in MiB
    "256,   0,  1, 64",
    "256, 512,  1, 64",
    "256,  64,  1, 16",
    "256,  64, 20, 40",
    "256,  30, 20, 20"
  })
  @Tag("integration")
  void defaultLimitFitsBothTheHeapAndTheDirectMemory(int heap, int direct, int request, int limit)
      throws Exception {
    List<String> flags = new ArrayList<>(List.of("-XX:+UseG1GC", "-Xmx" + heap + "m"));
    if (direct > 0) {
      flags.add("-XX:MaxDirectMemorySize=" + direct + "m");
    }
    assertThat(new TestJvm(flags, PrintLimit.class, request << 20).run(0).lines())
        .contains(Integer.toString(limit << 20));
  }

  static final class PrintLimit {
    private PrintLimit() {}

    public static void main(String[] arguments) {
      System.out.println(MemoryBudget.of(0, Integer.parseInt(arguments[0])).limitBytes());
    }
  }
}
