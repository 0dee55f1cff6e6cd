package dev.quoin.kv.testkit;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class TestKvTest {
  private static final List<Kv> EARLIER = new ArrayList<>();

  @TestKv static Kv ofClass;
  @TestKv Kv ofTest;

  @BeforeEach
  void seed(@TestKv Kv kv) {
    kv.keyspace("counts").increment(utf8("seeded"), 1);
  }

  @RepeatedTest(2)
  void junitExtensionInjectsANewStorePerTestAndClosesItAfterwards(@TestKv Kv kv) {
    assertThat(kv).isSameAs(ofTest).isNotSameAs(ofClass);
    assertThat(kv.keyspace("counts").increment(utf8("seeded"), 0)).isOne();
    EARLIER.forEach(
        closed -> assertThatThrownBy(closed::keyspaces).isInstanceOf(KvException.class));
    EARLIER.add(kv);
    assertThat(ofClass.keyspace("counts").increment(utf8("tests"), 1)).isEqualTo(EARLIER.size());
  }

  @Test
  @Tag("integration")
  void junitExtensionInjectsAClientConnectedToTheInjectedTestCluster(
      @TestKv(cluster = true) Kv kv, @TestKv TestCluster cluster) {
    assertThat(cluster.nodes()).hasSize(3);
    kv.keyspace("users").put(utf8("a"), utf8("1"));
    cluster.kill("n1");
    try (Kv other = cluster.client()) {
      assertThat(other.keyspace("users").get(utf8("a"))).isPresent();
    }
  }
}
