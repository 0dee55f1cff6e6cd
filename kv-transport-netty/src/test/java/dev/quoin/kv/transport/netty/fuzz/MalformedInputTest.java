package dev.quoin.kv.transport.netty.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.listener.server.EmbeddedListener;
import dev.quoin.kv.listener.server.ListenerContext;
import dev.quoin.kv.listener.server.MemoryBudget;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.tck.Seeds;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.ResourceLeakDetector;
import java.nio.charset.StandardCharsets;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Sends malformed messages through the real pipeline of each protocol, and checks that nothing is
 * thrown or leaked. {@code -Dquoin.tck.rounds} sets the number of messages.
 */
@Tag("integration")
final class MalformedInputTest {
  private static final int ROUNDS = 4_000;

  /** Leak detection is too slow for more rounds than this. */
  private static final int MAX_ROUNDS_WITH_LEAK_DETECTION = 1_000_000;

  private static final int MESSAGES_PER_CONNECTION = 50;

  private final Logger logger = Logger.getLogger("dev.quoin.kv");
  private final Queue<String> defects = new ConcurrentLinkedQueue<>();
  private final ResourceLeakDetector.Level levelBefore = ResourceLeakDetector.getLevel();

  private final Handler exceptionCollector =
      new Handler() {
        @Override
        public void publish(LogRecord logged) {
          if (logged.getThrown() != null) {
            defects.add(logged.getMessage() + ": " + logged.getThrown());
          }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
      };

  @BeforeEach
  void collectDefects() {
    logger.setUseParentHandlers(false);
    logger.addHandler(exceptionCollector);
    if (Seeds.rounds(ROUNDS) <= MAX_ROUNDS_WITH_LEAK_DETECTION) {
      ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.PARANOID);
    }
    ByteBufUtil.setLeakListener((type, records) -> defects.add("leak of " + type + " " + records));
  }

  @AfterEach
  void restoreLogging() {
    ByteBufUtil.setLeakListener(null);
    ResourceLeakDetector.setLevel(levelBefore);
    logger.removeHandler(exceptionCollector);
    logger.setUseParentHandlers(true);
  }

  @ParameterizedTest
  @EnumSource(FuzzedProtocol.class)
  void malformedMessagesCauseNoInternalErrorOrMemoryLeak(FuzzedProtocol fuzzed) {
    SplittableRandom random = new SplittableRandom(Seeds.next("malformed " + fuzzed));
    UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);
    ListenOptions options = ListenOptions.at(new Endpoint("localhost", 0)).maxFrameBytes(1 << 20);
    ListenerContext service =
        new ListenerContext(
            new CannedNode(),
            options,
            Platform.system().clock(),
            "default",
            MemoryBudget.of(0, options.maxFrameBytes()));
    EmbeddedListener listener = new EmbeddedListener(fuzzed.protocol(), service, allocator);
    Mutator mutator = new Mutator(random, fuzzed.messages(), fuzzed.isBinary());
    byte[] hello = fuzzed.hello();

    int rounds = Seeds.rounds(ROUNDS);
    long heapBefore = 0;
    int sent = 0;
    while (sent < rounds) {
      EmbeddedChannel channel = listener.connect();
      send(channel, hello);
      for (int i = 0; i < MESSAGES_PER_CONNECTION && channel.isOpen(); i++) {
        send(channel, mutator.next());
        sent++;
      }
      checkLastOutput(channel);
      channel.finishAndReleaseAll();
      if (!defects.isEmpty() || heldBytes(allocator) + listener.heldBytes() != 0) {
        break;
      }
      if (heapBefore == 0 && sent >= rounds / 10) {
        heapBefore = usedHeapBytes();
      }
    }
    assertThat(defects).as("after %d messages", sent).isEmpty();
    assertThat(heldBytes(allocator)).as("bytes of buffers after %d messages", sent).isZero();
    assertThat(listener.heldBytes()).as("reserved bytes after %d messages", sent).isZero();
    long grown = usedHeapBytes() - heapBefore;
    System.out.printf("[fuzz] %s: %d messages, heap grown by %d KiB%n", fuzzed, sent, grown >> 10);
    assertThat(grown).as("heap growth in bytes").isLessThan(16 << 20);
  }

  private static void send(EmbeddedChannel channel, byte[] bytes) {
    if (bytes.length > 0 && channel.isOpen()) {
      ByteBuf buffer = channel.alloc().buffer(bytes.length).writeBytes(bytes);
      channel.writeInbound(buffer);
    }
  }

  /** Records a defect if the connection's last output reports an internal error. */
  private void checkLastOutput(EmbeddedChannel channel) {
    ByteBuf last = Unpooled.EMPTY_BUFFER;
    for (ByteBuf next = channel.readOutbound(); next != null; next = channel.readOutbound()) {
      last.release();
      last = next;
    }
    String output = last.toString(StandardCharsets.ISO_8859_1);
    if (output.contains("cannot decode a frame") || output.contains("internal error in the node")) {
      defects.add(output);
    }
    last.release();
  }

  private static long heldBytes(UnpooledByteBufAllocator allocator) {
    return allocator.metric().usedDirectMemory() + allocator.metric().usedHeapMemory();
  }

  private static long usedHeapBytes() {
    System.gc();
    Runtime runtime = Runtime.getRuntime();
    return runtime.totalMemory() - runtime.freeMemory();
  }
}
