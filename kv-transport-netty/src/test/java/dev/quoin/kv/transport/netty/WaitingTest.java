package dev.quoin.kv.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import dev.quoin.kv.tck.internal.FakeClock;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the queueing time that a handler sees for requests behind a slow one. */
final class WaitingTest {
  private static final long SERVICE_NANOS = 30_000_000;

  private FakeClock clock = new FakeClock();
  private final BlockingQueue<Long> waited = new LinkedBlockingQueue<>();

  /** Records each request's queueing time, and takes {@link #SERVICE_NANOS} to serve it. */
  private final class SlowHandler implements RequestHandler {
    @Override
    public void handle(RequestContext context, Request request, Responder responder) {
      waited.add(responder.waitedNanos(clock.nanos()));
      clock.advance(Duration.ofNanos(SERVICE_NANOS));
      responder.answer(Response.Found.NOTHING, true);
    }
  }

  private Listener listen() {

    NettyOptions options =
        NettyOptions.builder().platform(Platform.system().withClock(clock)).threads(1).build();
    return NettyTransport.server(options)
        .listen(ListenOptions.at(new Endpoint("127.0.0.1", 0)), new SlowHandler());
  }

  private void assertWaitedInServiceTimes(int... services) throws InterruptedException {
    for (int each : services) {
      assertThat(waited.poll(20, TimeUnit.SECONDS)).isEqualTo(each * SERVICE_NANOS);
    }
  }

  private static byte[] gets(int count) {
    return RawPeer.requestFrames(count, new Request.Get("k", Bytes.utf8("a"), ReadOptions.DEFAULT));
  }

  @Test
  void queueTimeOfAPipelinedBinaryRequestIncludesWaitingForEarlierRequests() throws Exception {
    try (Listener listener = listen();
        RawPeer peer = RawPeer.welcomed(listener.endpoint())) {
      peer.send(gets(3));
      assertWaitedInServiceTimes(0, 1, 2);
    }
  }

  @Test
  void queueTimeOfAPipelinedRedisCommandIncludesWaitingForEarlierCommands() throws Exception {
    try (Listener listener = listen();
        RawPeer peer = new RawPeer(listener.endpoint())) {
      peer.send("GET a\r\nGET b\r\nGET c\r\n".getBytes(StandardCharsets.US_ASCII));
      assertWaitedInServiceTimes(0, 1, 2);
    }
  }

  @Test
  void requestQueueTimeIncludesTimeSpentInThePreviousEventLoopIteration() throws Exception {
    try (Listener listener = listen();
        RawPeer peer = RawPeer.welcomed(listener.endpoint());
        RawPeer other = RawPeer.welcomed(listener.endpoint())) {
      peer.send(gets(2));
      assertWaitedInServiceTimes(0, 1);
      // No time passes between loop iterations, so this may have arrived during those two.
      other.send(gets(1));
      assertWaitedInServiceTimes(2);
    }
  }

  @Test
  void queueTimeOfALargeRequestExcludesItsDecoding() throws Exception {
    int writes = 30_000;
    Batch.Builder batch = Batch.builder();
    Bytes key = Bytes.utf8("k");
    for (int i = 0; i < writes; i++) {
      batch.delete(key);
    }
    // One nanosecond passes per allocated byte, so decoding takes several per write.
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    clock =
        new FakeClock(
            new Clock() {
              @Override
              public long nanos() {
                return threads.getCurrentThreadAllocatedBytes();
              }

              @Override
              public long wallMillis() {
                return 0;
              }
            });
    try (Listener listener = listen();
        RawPeer peer = RawPeer.welcomed(listener.endpoint())) {
      // Two requests that arrive together differ only in that the first does not wait for itself.
      byte[] large = RawPeer.requestFrames(1, new Request.Batch("k", batch.build()));
      byte[] small = Arrays.copyOfRange(gets(2), gets(1).length, gets(2).length);
      long difference = 0;
      // The first round also allocates for loading classes.
      for (int round = 0; round < 2; round++) {
        peer.send(Bytes.copyOf(large).concat(Bytes.copyOf(small)).toByteArray());
        long first = waited.poll(20, TimeUnit.SECONDS);
        difference = waited.poll(20, TimeUnit.SECONDS) - first - SERVICE_NANOS;
      }
      assertThat(difference).isGreaterThan(16L * writes);
    }
  }
}
