package dev.quoin.kv.transport.netty.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.netty.server.EmbeddedListener;
import dev.quoin.kv.netty.server.ListenerContext;
import dev.quoin.kv.netty.server.MemoryBudget;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Malformed messages, {@code -Dquoin.tck.rounds} for each protocol, on the pipeline that sockets
 * have: each is answered or ends its connection, nothing is thrown, and no memory is left.
 */
final class MalformedInputTest {
  private static final int USUAL_ROUNDS = 4_000;

  /** Up to here buffers are watched for leaks; more take too long. */
  private static final int MAX_WATCHED = 1_000_000;

  private static final int MESSAGES_OF_A_CONNECTION = 50;

  private final Logger logger = Logger.getLogger("dev.quoin.kv");
  private final Queue<String> defects = new ConcurrentLinkedQueue<>();
  private final ResourceLeakDetector.Level levelBefore = ResourceLeakDetector.getLevel();

  private final Handler defectsOnly =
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
  void watch() {
    logger.setUseParentHandlers(false);
    logger.addHandler(defectsOnly);
    if (Seeds.rounds(USUAL_ROUNDS) <= MAX_WATCHED) {
      ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.PARANOID);
    }
    ByteBufUtil.setLeakListener((type, records) -> defects.add("leak of " + type + " " + records));
  }

  @AfterEach
  void unwatch() {
    ByteBufUtil.setLeakListener(null);
    ResourceLeakDetector.setLevel(levelBefore);
    logger.removeHandler(defectsOnly);
    logger.setUseParentHandlers(true);
  }

  @ParameterizedTest
  @EnumSource(Wire.class)
  void isAnsweredOrEndsItsConnection(Wire wire) {
    SplittableRandom random = new SplittableRandom(Seeds.next("malformed " + wire));
    UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);
    ListenOptions options = ListenOptions.at(new Endpoint("localhost", 0)).maxFrameBytes(1 << 20);
    ListenerContext service =
        new ListenerContext(
            new CannedNode(),
            options,
            Platform.system().clock(),
            "default",
            MemoryBudget.of(0, options.maxFrameBytes()));
    EmbeddedListener listener = new EmbeddedListener(wire.protocol(), service, allocator);
    Mutator mutator = new Mutator(random, wire.messages(), wire.isBinary());
    byte[] hello = wire.hello();

    int rounds = Seeds.rounds(USUAL_ROUNDS);
    long heapBefore = 0;
    int said = 0;
    while (said < rounds) {
      EmbeddedChannel channel = listener.connect();
      say(channel, hello);
      for (int i = 0; i < MESSAGES_OF_A_CONNECTION && channel.isOpen(); i++) {
        say(channel, mutator.next());
        said++;
      }
      hear(channel);
      channel.finishAndReleaseAll();
      if (!defects.isEmpty() || heldBytes(allocator) + listener.heldBytes() != 0) {
        break;
      }
      if (heapBefore == 0 && said >= rounds / 10) {
        heapBefore = usedHeapBytes();
      }
    }
    assertThat(defects).as("after %d messages", said).isEmpty();
    assertThat(heldBytes(allocator)).as("bytes of buffers after %d messages", said).isZero();
    assertThat(listener.heldBytes()).as("bytes counted after %d messages", said).isZero();
    long grown = usedHeapBytes() - heapBefore;
    System.out.printf("[fuzz] %s: %d messages, heap grown by %d KiB%n", wire, said, grown >> 10);
    assertThat(grown).as("bytes that the heap has grown by").isLessThan(16 << 20);
  }

  private static void say(EmbeddedChannel channel, byte[] bytes) {
    if (bytes.length > 0 && channel.isOpen()) {
      ByteBuf buffer = channel.alloc().buffer(bytes.length).writeBytes(bytes);
      channel.writeInbound(buffer);
    }
  }

  /** Last words that speak of a defect are one. */
  private void hear(EmbeddedChannel channel) {
    ByteBuf last = Unpooled.EMPTY_BUFFER;
    for (ByteBuf next = channel.readOutbound(); next != null; next = channel.readOutbound()) {
      last.release();
      last = next;
    }
    String words = last.toString(StandardCharsets.ISO_8859_1);
    if (words.contains("cannot decode a frame") || words.contains("internal error in the node")) {
      defects.add(words);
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
