package dev.quoin.kv.simulation.workload;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.tck.history.History;
import dev.quoin.kv.tck.history.RecordedKeyspace;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Renews an entry that lives about as long as a call, while the rest of its team reads it. */
final class RenewingClient extends ClientLoop {
  private static final String KEYSPACE = "renewed";
  private static final int CALLS_PER_ROUND = 12;
  private static final long NANOS_PER_KEY = Duration.ofSeconds(2).toNanos();

  private final History history;
  private final RecordedKeyspace keyspace;

  private RenewingClient(String name, History history, ClusterDriver cluster, Mix mix) {
    super(name, cluster, mix);
    this.history = history;
    this.keyspace = new RecordedKeyspace(kv.keyspace(KEYSPACE), history, name);
  }

  static List<ClientLoop> team(ClusterDriver cluster, Mix mix) {
    History history = new History();
    return List.of(
        new RenewingClient("renewing0", history, cluster, mix),
        new RenewingClient("renewing1", history, cluster, mix));
  }

  @Override
  List<String> keyspaces() {
    return List.of(KEYSPACE);
  }

  @Override
  void round(String id) {
    // A write in doubt can explain many later results, so the team moves on to new keys.
    Bytes key = utf8("seat-" + cluster.world().time().nanos() / NANOS_PER_KEY);
    // The last rounds all write, so that the keyspace exists.
    boolean renews = hasEnded() || random.nextBoolean();
    for (int i = 0; i < CALLS_PER_ROUND; i++) {
      Entry found = read(key);
      if (renews) {
        PutOptions unchanged =
            found == null ? PutOptions.ifAbsent() : PutOptions.ifVersion(found.version());
        Expiry soon = Expiry.after(Duration.ofMillis(random.nextInt(1, 4 << random.nextInt(5))));
        var _ = keyspace.put(key, utf8(id + "-" + i), unchanged.expires(soon));
      }
    }
  }

  private @Nullable Entry read(Bytes key) {
    Consistency level =
        random.nextInt(4) == 0
            ? Objects.requireNonNull(ownWrites.consistency())
            : Consistency.LINEARIZABLE;
    return switch (random.nextInt(4)) {
      case 0 -> keyspace.getAll(List.of(key), level).get(key);
      case 1 -> keyspace.scan(Scan.prefix(key), List.of(key), level).get(key);
      default -> keyspace.get(key, level);
    };
  }

  @Override
  void check() {
    history.check();
    awaitContents("entries to expire", KEYSPACE, Map::isEmpty);
  }
}
