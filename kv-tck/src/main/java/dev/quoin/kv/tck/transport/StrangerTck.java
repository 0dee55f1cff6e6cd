package dev.quoin.kv.tck.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Whoever comes to the port and speaks nothing that is understood is hung up on, and nobody else
 * notices.
 */
abstract class StrangerTck extends TransportSuite {
  private static final Duration HANDSHAKE = Duration.ofSeconds(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  StrangerTck(TransportTck kit) {
    super(kit);
  }

  @Override
  ListenOptions options() {
    return super.options().timeouts(HANDSHAKE, TIMEOUT);
  }

  @BeforeEach
  void onSocketsOnly() throws Exception {
    assumeTrue(kit.isOnSockets(), "no stranger can reach this wire");
    assertUsable(connection);
  }

  private Stranger stranger() throws Exception {
    return closing(new Stranger(listener.endpoint(), TIMEOUT));
  }

  private void assertHungUpOn(Stranger stranger, String what) throws Exception {
    assertThat(stranger.isHungUpOn()).as("%s is hung up on", what).isTrue();
    stranger.close();
    assertUsable(connection);
  }

  private void assertOnlyOursIsLeft() throws Exception {
    Awaits.until("only our connection is left", () -> listener.connections() == 1);
    assertUsable(connection);
  }

  @Test
  void whoeverHangsUpIsForgotten() throws Exception {
    for (int i = 0; i < 20; i++) {
      stranger().close();
    }
    assertOnlyOursIsLeft();
  }

  @Test
  void whoeverEndsBeforeHeBeganIsHungUpOn() throws Exception {
    Stranger stranger = stranger();
    stranger.halfClose();
    assertHungUpOn(stranger, "one who said nothing and ended");
    assertOnlyOursIsLeft();
  }

  @Test
  void garbageIsHungUpOn() throws Exception {
    SplittableRandom random = new SplittableRandom(Seeds.next("garbageIsHungUpOn"));
    for (int round = 0; round < Seeds.rounds(30); round++) {
      byte[] garbage = new byte[1 + random.nextInt(1 << random.nextInt(17))];
      random.nextBytes(garbage);
      Stranger stranger = stranger();
      stranger.say(garbage);
      stranger.halfClose();
      assertHungUpOn(stranger, garbage.length + " bytes of garbage");
    }
    assertOnlyOursIsLeft();
  }

  @Test
  void hugeLengthsAreHungUpOn() throws Exception {
    for (int fill : new int[] {0x00, 0x7F, 0x80, 0xFF}) {
      byte[] same = new byte[1 << 20];
      java.util.Arrays.fill(same, (byte) fill);
      Stranger stranger = stranger();
      stranger.say(same);
      assertHungUpOn(stranger, "a MiB of 0x%02x".formatted(fill));
    }
    assertOnlyOursIsLeft();
  }

  @Test
  void whoeverDribblesIsHungUpOn() throws Exception {
    Stranger stranger = stranger();
    long began = System.nanoTime();
    while (stranger.say(new byte[] {'P'})) {
      assertThat(Duration.ofNanos(System.nanoTime() - began))
          .as("how long one may dribble where %s are given", HANDSHAKE)
          .isLessThan(TIMEOUT);
      Thread.sleep(20);
    }
    assertOnlyOursIsLeft();
  }

  @Test
  void aCrowdOfStrangersDoesNotKeepOursOut() throws Exception {
    List<Stranger> crowd = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      crowd.add(stranger());
    }
    assertUsable(connection);
    assertUsable(connect(client, listener.endpoint()));
    for (Stranger each : crowd) {
      each.close();
    }
    Awaits.until("only ours are left", () -> listener.connections() == 2);
  }
}
