package dev.quoin.kv.transport.grpc.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.transport.grpc.ForeignClient;
import dev.quoin.kv.transport.grpc.GrpcOptions;
import dev.quoin.kv.transport.grpc.MemoryNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Broken frames by the thousand, or with {@code -Dquoin.grpc.frames=10000000} as many: no defect
 * shows, everybody else is answered meanwhile, and nothing is left of them.
 */
final class BrokenFramesTest {
  private static final long FRAMES = Long.getLong("quoin.grpc.frames", 20_000);
  private static final int MAX_DOUBLINGS = 10;
  private static final int THREADS = 2;
  private static final long REPORTS = 10;
  private static final long MAY_BE_LEFT_BYTES = 32L << 20;

  /** gRPC warns, with a stack trace, of much that strangers say. Kept, as loggers are forgotten. */
  private static final Logger OF_GRPC = Logger.getLogger("io.grpc.netty.shaded");

  private static final Logger ALL = Logger.getLogger("");

  private final Queue<String> defects = new ConcurrentLinkedQueue<>();
  private final Handler watch =
      new Handler() {
        @Override
        public void publish(LogRecord entry) {
          if (entry.getLevel().intValue() >= Level.SEVERE.intValue()) {
            defects.add(entry.getMessage() + ": " + entry.getThrown());
          }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
      };
  private final MemoryBudget budget = MemoryBudget.of(ListenOptions.DEFAULT_MAX_FRAME_BYTES);
  private final AtomicLong connections = new AtomicLong();
  private final AtomicLong looked = new AtomicLong();
  private final long seed = Seeds.next("broken frames");
  private GrpcListener listener;

  @BeforeEach
  void open() {
    OF_GRPC.setLevel(Level.SEVERE);
    ALL.addHandler(watch);
    listener =
        new GrpcListener(
            ListenOptions.at(new Endpoint("127.0.0.1", 0)),
            GrpcOptions.defaults(),
            // One that forgets, as some of what is broken is still a write.
            (context, request, responder) -> new MemoryNode().handle(context, request, responder),
            budget);
  }

  @AfterEach
  void close() {
    listener.close();
    ALL.removeHandler(watch);
    OF_GRPC.setLevel(null);
  }

  @Test
  void brokenFramesLeaveNothingBehind() throws Exception {
    try (ForeignClient unhurt = new ForeignClient(listener.endpoint())) {
      send(Math.min(FRAMES, 10_000));
      long before = usedBytes();
      long began = System.nanoTime();
      for (long part = 1; part <= REPORTS; part++) {
        send(FRAMES * part / REPORTS);
        unhurt.call(dev.quoin.kv.transport.grpc.v1.PingRequest.getDefaultInstance());
        if (FRAMES > 1_000_000) {
          System.out.printf(
              "%,d frames on %,d connections in %d s, %d MiB used%n",
              looked.get(),
              connections.get(),
              (System.nanoTime() - began) / 1_000_000_000,
              usedBytes() >> 20);
        }
      }
      Awaits.until("only ours is connected", () -> listener.connections() == 1);
      Awaits.until("no call takes memory", () -> budget.taken() == 0);
      assertThat(defects).isEmpty();
      assertThat(usedBytes() - before).as("bytes left behind").isLessThan(MAY_BE_LEFT_BYTES);
    }
  }

  private static long usedBytes() {
    System.gc();
    Runtime runtime = Runtime.getRuntime();
    return runtime.totalMemory() - runtime.freeMemory();
  }

  /** Sends until so many were looked at, counted from the beginning. */
  private void send(long frames) {
    List<CompletableFuture<Void>> senders = new ArrayList<>();
    for (int i = 0; i < THREADS; i++) {
      senders.add(
          CompletableFuture.runAsync(
              () -> {
                while (looked.get() < frames) {
                  connect(seed + connections.getAndIncrement());
                }
              },
              task -> new Thread(task, "strangers").start()));
    }
    senders.forEach(CompletableFuture::join);
  }

  private void connect(long itsSeed) {
    BrokenFrames broken = new BrokenFrames(itsSeed);
    int frames = 1 << Math.floorMod(itsSeed, MAX_DOUBLINGS);
    byte[] answer = new Http2Bytes().number(itsSeed, 8).toByteArray();
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), listener.endpoint().port())) {
      socket.setSoTimeout(60_000);
      // So that ports do not run out.
      socket.setSoLinger(true, 0);
      socket.getOutputStream().write(broken.all(frames, itsSeed));
      // What was sent before a ping that is answered was looked at before.
      assertThat(readTo(socket.getInputStream(), answer)).as("seed %d", itsSeed).isTrue();
      looked.addAndGet(frames);
      socket.getOutputStream().write(broken.last());
      socket.shutdownOutput();
      looked.incrementAndGet();
      readTo(socket.getInputStream(), null);
    } catch (java.net.SocketTimeoutException e) {
      throw new AssertionError("neither answered nor hung up on: seed " + itsSeed, e);
    } catch (IOException reset) {
      // Hung up on, as the last frame deserves.
      Thread.onSpinWait();
    }
  }

  /** Reads up to these bytes, and returns whether they came; without any, up to the end. */
  private static boolean readTo(InputStream in, byte[] end) throws IOException {
    byte[] heard = new byte[64 << 10];
    int matched = 0;
    while (true) {
      int length = in.read(heard);
      if (length < 0) {
        return false;
      }
      for (int i = 0; end != null && i < length; i++) {
        matched = heard[i] == end[matched] ? matched + 1 : heard[i] == end[0] ? 1 : 0;
        if (matched == end.length) {
          return true;
        }
      }
    }
  }
}
