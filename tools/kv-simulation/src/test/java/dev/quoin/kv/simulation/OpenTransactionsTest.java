package dev.quoin.kv.simulation;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.OpenTransaction;
import dev.quoin.kv.Page;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("simulation")
class OpenTransactionsTest {
  private static final Bytes KEY = utf8("key");
  private static final Bytes VALUE = utf8("1");

  private final ClusterDriver cluster =
      ClusterDriver.start(SimulationOptions.defaults().shards(3), 1);
  private final Kv kv = cluster.client();

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void transactionCommitsAfterMinutesAndARestartOfEachNode() {
    Keyspace keyspace = kv.keyspace("one");
    keyspace.put(KEY, VALUE);
    OpenTransaction tx = kv.begin();
    tx.scan("one", Scan.all());
    tx.increment("one", KEY, 1);

    for (String node : cluster.nodes()) {
      cluster.kill(node);
      cluster.run(Duration.ofSeconds(20));
      cluster.restart(node);
      cluster.run(Duration.ofSeconds(20));
    }
    tx.commit();

    assertThat(keyspace.get(KEY).map(Entry::value)).contains(utf8("2"));
  }

  @Test
  void entryThatExpiresMeanwhileIsAConflict() {
    kv.keyspace("one")
        .put(KEY, VALUE, PutOptions.ALWAYS.expires(Expiry.after(Duration.ofSeconds(5))));
    OpenTransaction tx = kv.begin();
    assertThat(tx.get("one", KEY)).isPresent();

    cluster.run(Duration.ofSeconds(6));

    assertThatThrownBy(tx::close).hasMessageContaining("changed after the transaction");
  }

  @ParameterizedTest
  @ValueSource(strings = {"one", Kv.DEFAULT_KEYSPACE})
  void fiftySmallRangesTakeAboutAsLongAsOne(String name) {
    List<Scan> scans = IntStream.range(10, 60).mapToObj(i -> Scan.prefix(utf8(i + "/"))).toList();
    scans.forEach(scan -> kv.keyspace(name).put(scan.range().from().concat(KEY), VALUE));
    OpenTransaction tx = kv.begin();
    tx.scanAll(name, scans);

    long began = cluster.world().time().nanos();
    scans.forEach(scan -> tx.scan(name, scan));
    long between = cluster.world().time().nanos();
    List<Page> pages = tx.scanAll(name, scans);
    long all = cluster.world().time().nanos() - between;

    assertThat(pages).hasSize(50).allMatch(page -> page.entries().size() == 1);
    assertThat(all).isLessThanOrEqualTo(2 * (between - began) / scans.size());
  }
}
