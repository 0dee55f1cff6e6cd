package dev.quoin.kv.tck.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.ListenOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Tests requests and responses up to the frame size limit, and requests that exceed it. */
abstract class FrameTck extends TransportSuite {
  /** The allowance for the rest of a frame besides the value. */
  private static final int OVERHEAD_BYTES = 4 << 10;

  private static final int SMALL_FRAME = 64 << 10;

  FrameTck(TransportTck kit) {
    super(kit);
  }

  @Override
  ListenOptions options() {
    return super.options().maxFrameBytes(kit.largestFrameBytes());
  }

  @Test
  void valuesOfAllSizesArriveIntactInBothDirections() throws Exception {
    List<Integer> sizes = new ArrayList<>(List.of(0, 1, 10));
    for (int size = 1 << 6; size < kit.largestFrameBytes() - OVERHEAD_BYTES; size <<= 2) {
      sizes.addAll(List.of(size - 1, size, size + 1));
    }
    sizes.add(kit.largestFrameBytes() - OVERHEAD_BYTES);
    for (int size : sizes) {
      assertRoundTrip(size);
    }
  }

  private void assertRoundTrip(int size) throws Exception {
    Bytes value = noise(size);
    CallProbe written = call(put(value));
    TestNode.Arrival arrival = node.next();
    assertThat(((Request.Put) arrival.request()).value().equals(value))
        .as("a value of %s bytes reached the server intact", size)
        .isTrue();
    arrival.answer(new Response.Written(new Version(1, 1)));
    written.answer();

    CallProbe read = call(read(1));
    node.next().answer(new Response.Found(new Entry(key(1), value, new Version(1, 1))));
    Entry entry = Objects.requireNonNull(((Response.Found) read.answer()).entry());
    assertThat(entry.value().equals(value))
        .as("a value of %s bytes reached the client intact", size)
        .isTrue();
  }

  @Test
  void concurrentLargeRequestsArriveIntact() throws Exception {
    int size = Math.min(kit.largestFrameBytes() - OVERHEAD_BYTES, 1 << 20);
    List<CallProbe> calls = new ArrayList<>();
    for (int i = 0; i < 16; i++) {
      calls.add(call(put(noise(size + i - 16))));
    }
    for (int i = 0; i < 16; i++) {
      TestNode.Arrival arrival = node.next();
      Bytes value = ((Request.Put) arrival.request()).value();
      assertThat(value.equals(noise(value.length()))).as("the value arrived intact").isTrue();
      arrival.answer(new Response.Written(new Version(value.length(), 0)));
    }
    for (int i = 0; i < 16; i++) {
      assertThat(calls.get(i).answer())
          .isEqualTo(new Response.Written(new Version(size + i - 16, 0)));
    }
  }

  @Test
  void anOversizedRequestIsRefusedAndTheServerStaysUsable() throws Exception {
    Connection other = connect(newClient(), listener.endpoint());
    assertTooLarge(connection, kit.largestFrameBytes() + 1);
    assertUsable(other);
  }

  @Test
  void eachListenerEnforcesItsOwnFrameLimit() throws Exception {
    var small = listen(super.options().maxFrameBytes(SMALL_FRAME), node);
    Connection toSmall = connect(client, small.endpoint());
    CallProbe fits = call(toSmall, within(LONG), put(noise(SMALL_FRAME - OVERHEAD_BYTES)));
    node.next().answer(new Response.Written(new Version(1, 1)));
    fits.answer();
    assertTooLarge(toSmall, SMALL_FRAME + 1);
    assertTooLarge(connect(client, small.endpoint()), kit.largestFrameBytes() - OVERHEAD_BYTES);
    assertUsable(connect(client, small.endpoint()));
  }

  /** Asserts that a put fails without reaching the handler. The connection may close as well. */
  private void assertTooLarge(Connection on, int size) throws Exception {
    KvException refusal = call(on, within(LONG), put(noise(size))).failure();
    assertFailed(refusal, ErrorCode.TOO_LARGE, Outcome.NOT_APPLIED);
    assertThat(node.queuedRequests()).as("requests that reached the server").isZero();
    if (on.isOpen()) {
      assertUsable(on);
      node.queueRequests();
    }
  }

  private static Request.Put put(Bytes value) {
    return new Request.Put("default", key(1), value, PutOptions.ALWAYS);
  }

  private static Bytes noise(int size) {
    byte[] bytes = new byte[size];
    new SplittableRandom(size).nextBytes(bytes);
    return UnsafeBytes.wrap(bytes);
  }
}
