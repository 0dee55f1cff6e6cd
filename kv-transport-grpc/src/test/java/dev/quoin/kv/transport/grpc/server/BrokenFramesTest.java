package dev.quoin.kv.transport.grpc.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.transport.grpc.ForeignClient;
import dev.quoin.kv.transport.grpc.GrpcOptions;
import dev.quoin.kv.transport.grpc.StoreNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Sends malformed HTTP/2 frames while a healthy client keeps calling. {@code -Dquoin.grpc.frames}
 * sets the number of frames.
 */
@Tag("integration")
final class BrokenFramesTest {
  private static final long FRAMES = Long.getLong("quoin.grpc.frames", 20_000);
  private static final int MAX_DOUBLINGS = 10;
  private static final int THREADS = 2;
  private static final long REPORTS = 10;
  private static final long MAX_HEAP_GROWTH_BYTES = 32L << 20;

  /**
   * gRPC logs a stack trace for most bad input. The field keeps the logger from being collected.
   */
  private static final Logger GRPC_LOGGER = Logger.getLogger("io.grpc.netty.shaded");

  private static final Logger ROOT_LOGGER = Logger.getLogger("");

  private final Queue<String> severeLogs = new ConcurrentLinkedQueue<>();
  private final Handler logCollector =
      new Handler() {
        @Override
        public void publish(LogRecord entry) {
          if (entry.getLevel().intValue() >= Level.SEVERE.intValue()) {
            severeLogs.add(entry.getMessage() + ": " + entry.getThrown());
          }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
      };
  private final MemoryBudget budget =
      MemoryBudget.of(ListenOptions.DEFAULT_MAX_FRAME_BYTES, HeapShare.WHOLE);
  private final AtomicLong connections = new AtomicLong();
  private final AtomicLong processed = new AtomicLong();
  private final long seed = Seeds.next("broken frames");
  private GrpcListener listener;

  @BeforeEach
  void open() {
    GRPC_LOGGER.setLevel(Level.SEVERE);
    ROOT_LOGGER.addHandler(logCollector);
    listener =
        new GrpcListener(
            ListenOptions.at(new Endpoint("127.0.0.1", 0)),
            GrpcOptions.defaults(),
            // A new store per request, so that the frames that are valid writes do not grow the
            // heap.
            (context, request, responder) -> new StoreNode().handle(context, request, responder),
            budget);
  }

  @AfterEach
  void close() {
    listener.close();
    ROOT_LOGGER.removeHandler(logCollector);
    GRPC_LOGGER.setLevel(null);
  }

  @Test
  void malformedHttp2FramesLeakNothingAndLogNoErrors() throws Exception {
    try (ForeignClient healthy = new ForeignClient(listener.endpoint())) {
      send(Math.min(FRAMES, 10_000));
      long before = usedBytes();
      long began = System.nanoTime();
      for (long part = 1; part <= REPORTS; part++) {
        send(FRAMES * part / REPORTS);
        healthy.call(dev.quoin.kv.transport.grpc.v1.PingRequest.getDefaultInstance());
        if (FRAMES > 1_000_000) {
          System.out.printf(
              "%,d frames on %,d connections in %d s, %d MiB used%n",
              processed.get(),
              connections.get(),
              (System.nanoTime() - began) / 1_000_000_000,
              usedBytes() >> 20);
        }
      }
      Awaits.until("only the healthy client is connected", () -> listener.connections() == 1);
      Awaits.until("all memory is released", () -> budget.taken() == 0);
      assertThat(severeLogs).isEmpty();
      assertThat(usedBytes() - before).as("heap growth in bytes").isLessThan(MAX_HEAP_GROWTH_BYTES);
    }
  }

  private static long usedBytes() {
    System.gc();
    Runtime runtime = Runtime.getRuntime();
    return runtime.totalMemory() - runtime.freeMemory();
  }

  /** Sends until the server has processed {@code frames} frames in total. */
  private void send(long frames) {
    List<CompletableFuture<Void>> senders = new ArrayList<>();
    for (int i = 0; i < THREADS; i++) {
      senders.add(
          CompletableFuture.runAsync(
              () -> {
                while (processed.get() < frames) {
                  connect(seed + connections.getAndIncrement());
                }
              },
              task -> new Thread(task, "frame-sender").start()));
    }
    senders.forEach(CompletableFuture::join);
  }

  private void connect(long connectionSeed) {
    BrokenFrames broken = new BrokenFrames(connectionSeed);
    int frames = 1 << Math.floorMod(connectionSeed, MAX_DOUBLINGS);
    // A small seed is mostly zeros, which other frames contain too.
    long ping = new SplittableRandom(connectionSeed).nextLong();
    byte[] pingPayload = new Http2Bytes().number(ping, 8).toByteArray();
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), listener.endpoint().port())) {
      socket.setSoTimeout(60_000);
      // Avoids TIME_WAIT, which would exhaust the ephemeral ports.
      socket.setSoLinger(true, 0);
      socket.getOutputStream().write(broken.calls(frames, ping));
      // The PING acknowledgement proves that the server has processed all earlier frames.
      assertThat(readTo(socket.getInputStream(), pingPayload))
          .as("seed %d", connectionSeed)
          .isTrue();
      processed.addAndGet(frames);
      socket.getOutputStream().write(broken.last());
      socket.shutdownOutput();
      processed.incrementAndGet();
      readTo(socket.getInputStream(), null);
    } catch (java.net.SocketTimeoutException e) {
      throw new AssertionError("no response and no close: seed " + connectionSeed, e);
    } catch (IOException reset) {
      // The server may reset the connection after the last frame.
      Thread.onSpinWait();
    }
  }

  /**
   * Reads until {@code end} arrives and returns true, or returns false at the end of the stream.
   */
  private static boolean readTo(InputStream in, byte[] end) throws IOException {
    byte[] buffer = new byte[64 << 10];
    int matched = 0;
    while (true) {
      int length = in.read(buffer);
      if (length < 0) {
        return false;
      }
      for (int i = 0; end != null && i < length; i++) {
        matched = buffer[i] == end[matched] ? matched + 1 : buffer[i] == end[0] ? 1 : 0;
        if (matched == end.length) {
          return true;
        }
      }
    }
  }
}
