package dev.quoin.kv.consensus.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FoundersTest {
  private static final Set<String> NAMES = Set.of("n1", "n2", "n3");
  private static final NodeIdentity ONE = NodeIdentity.fresh("n1", 1);
  private static final NodeIdentity TWO = NodeIdentity.fresh("n2", 2);
  private static final NodeIdentity THREE = NodeIdentity.fresh("n3", 3);
  private static final Founding AGREED = new Founding("c", Map.of("n1", 1L, "n2", 2L, "n3", 3L));

  private static Founders.Step next(NodeIdentity self, NodeIdentity... others) {
    Map<String, NodeIdentity> heard = new HashMap<>();
    Arrays.stream(others).forEach(other -> heard.put(other.node(), other));
    return Founders.next(self, NAMES, heard, () -> 0xabcL);
  }

  private static void waits(Founders.Step step, String what) {
    assertThat(step.identity()).isNull();
    assertThat(step.waitsFor()).isEqualTo(what);
  }

  @Test
  void theFirstFoundsOnceAllHaveSaidThatTheyAreNew() {
    waits(next(ONE), "the founders [n2, n3]");
    waits(next(ONE, TWO), "the founders [n3]");
    waits(next(TWO, ONE, THREE), "n1, which founds the cluster");
    NodeIdentity founder = next(ONE, TWO, THREE).identity();
    assertThat(founder).isEqualTo(ONE.founds(new Founding("0000000000000abc", AGREED.disks())));
    assertThat(founder.isMember()).isTrue();
    assertThat(founder.id().text()).isEqualTo("n1#1");
  }

  @Test
  void theOthersTakeItFromWhoeverHasIt() {
    assertThat(next(TWO, ONE.founds(AGREED)).identity()).isEqualTo(TWO.founds(AGREED));
    assertThat(next(THREE, TWO.founds(AGREED), ONE).identity()).isEqualTo(THREE.founds(AGREED));
    assertThat(next(ONE, TWO.founds(AGREED)).identity()).isEqualTo(ONE.founds(AGREED));
  }

  @Test
  void whoLostHisDiskJoinsAsAnybodyDoes() {
    NodeIdentity again = NodeIdentity.fresh("n1", 9);
    NodeIdentity joining = next(again, TWO.founds(AGREED), THREE).identity();
    assertThat(joining).isEqualTo(again.joins("c"));
    assertThat(joining.isMember()).isFalse();
    NodeIdentity stranger = NodeIdentity.fresh("n4", 4);
    assertThat(next(stranger, TWO.founds(AGREED)).identity()).isEqualTo(stranger.joins("c"));
    assertThat(next(TWO, NodeIdentity.fresh("n5", 5).joins("c")).identity())
        .isEqualTo(TWO.joins("c"));
  }

  @Test
  void nobodyChoosesBetweenTwoClusters() {
    waits(
        next(ONE, TWO.founds(AGREED), THREE.joins("d")),
        "nodes of one cluster; those found are of [c, d]");
  }

  @Test
  void aStrangerWaitsForTheFounders() {
    waits(next(NodeIdentity.fresh("n4", 4), ONE, TWO, THREE), "n1, which founds the cluster");
  }

  @Test
  void oneNodeIsEnough() {
    NodeIdentity alone = Founders.next(ONE, Set.of("n1"), Map.of(), () -> 1).identity();
    assertThat(alone).isNotNull();
    assertThat(alone.founding()).isEqualTo(new Founding("0000000000000001", Map.of("n1", 1L)));
  }
}
