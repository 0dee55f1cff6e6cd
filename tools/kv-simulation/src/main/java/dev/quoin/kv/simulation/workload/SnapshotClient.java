package dev.quoin.kv.simulation.workload;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Scan;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Reads snapshots of two keyspaces that its partners write. Transfers keep the sum of the accounts
 * at zero. Each link of a chain is written only after the previous one has been acknowledged, so a
 * snapshot that has a link must have all earlier ones, although they share no transaction.
 */
final class SnapshotClient extends ClientLoop {
  private static final String ACCOUNTS = "accounts";
  private static final String CHAINS = "chains";
  private static final int ACCOUNT_COUNT = 12;
  private static final int LINKS = 4;

  private final boolean reads;
  private final List<Bytes> acknowledged;
  private int audits;

  private SnapshotClient(
      String name, ClusterDriver cluster, Mix mix, boolean reads, List<Bytes> acknowledged) {
    super(name, cluster, mix);
    this.reads = reads;
    this.acknowledged = acknowledged;
  }

  /** Creates the keyspaces, and returns two writers and a reader. */
  static List<ClientLoop> team(ClusterDriver cluster, Mix mix) {
    String pool = cluster.shardMap().keyspace(Kv.DEFAULT_KEYSPACE).pool();
    cluster.createKeyspace(ACCOUNTS, pool, RouteRule.whole());
    cluster.createKeyspace(CHAINS, pool, RouteRule.whole());
    List<Bytes> acknowledged = new ArrayList<>();
    return List.of(
        new SnapshotClient("teller0", cluster, mix, false, acknowledged),
        new SnapshotClient("teller1", cluster, mix, false, acknowledged),
        new SnapshotClient("auditor", cluster, mix, true, acknowledged));
  }

  @Override
  List<String> keyspaces() {
    return List.of(ACCOUNTS, CHAINS);
  }

  @Override
  void round(String id) {
    if (reads) {
      audit();
    } else if (random.nextBoolean()) {
      long amount = random.nextInt(1, 1_000);
      kv.transact(
          TransactionRequest.builder()
              .then(
                  TransactionRequest.Operation.increment(ACCOUNTS, account(), -amount),
                  TransactionRequest.Operation.increment(ACCOUNTS, account(), amount))
              .build());
    } else {
      for (int link = 0; link < LINKS; link++) {
        Bytes key = utf8(id + "/" + link);
        kv.keyspace(CHAINS).put(key, Bytes.EMPTY);
        acknowledged.add(key);
      }
    }
  }

  private Bytes account() {
    return utf8("account" + random.nextInt(ACCOUNT_COUNT));
  }

  private void audit() {
    List<Bytes> earlier = List.copyOf(acknowledged);
    read(
        Set.of(ACCOUNTS, CHAINS),
        view -> {
          // One account at a time, so that the shards are first read at different times.
          long sum = 0;
          for (int i = 0; i < ACCOUNT_COUNT; i++) {
            sum +=
                view.get(ACCOUNTS, utf8("account" + i))
                    .map(it -> Codec.int64().decode(it.value()))
                    .orElse(0L);
          }
          expect("the sum of the accounts in a snapshot", sum, 0L);
          Set<Bytes> links =
              view.stream(CHAINS, Scan.all()).map(Entry::key).collect(Collectors.toSet());
          expect(
              "the writes that a later snapshot lacks",
              earlier.stream().filter(key -> !links.contains(key)).toList(),
              List.of());
          expect(
              "the links without their predecessor",
              links.stream().filter(key -> !links.contains(previous(key))).toList(),
              List.of());
          cluster.run(Duration.ofMillis(random.nextInt(1, 300)));
          expect(
              "a later count of a snapshot",
              view.count(CHAINS, KeyRange.all()),
              (long) links.size());
          return ++audits;
        });
  }

  /** Returns the link before this one, or the link itself if it is the first. */
  private static Bytes previous(Bytes link) {
    byte[] key = link.toByteArray();
    key[key.length - 1] = (byte) Math.max('0', key[key.length - 1] - 1);
    return Bytes.copyOf(key);
  }

  @Override
  void check() {
    expect("whether any audit has finished", audits > 0, reads);
  }
}
