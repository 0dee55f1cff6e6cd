package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.core.meta.KeyspaceRecords;
import dev.quoin.kv.core.salvage.SalvagedMetadata;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.storage.Damage;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Translates an engine's findings from tables to keyspaces, and counts them. */
final class SalvageFindings implements Consumer<Damage> {
  final VerifyListener listener;
  SalvagedMetadata metadata = new SalvagedMetadata();

  /** The findings that wait until the keyspaces are known; null from then on. */
  private @Nullable List<Damage> waiting = new ArrayList<>();

  private long lost;
  private long unidentified;
  private long stale;
  private long harmless;

  SalvageFindings(VerifyListener listener) {
    this.listener = listener;
  }

  @Override
  public void accept(Damage damage) {
    String table = damage.table();
    if (damage.effect() == Damage.Effect.LOST
        && (table == null || table.equals(MetaRecord.TABLE))) {
      metadata.lost(table == null ? null : damage.key());
    }
    if (waiting != null) {
      waiting.add(damage);
    } else {
      translate(damage);
    }
  }

  /** Discards the waiting findings, because the engine is opened again and will repeat them. */
  void reset() {
    Objects.requireNonNull(waiting).clear();
    metadata = new SalvagedMetadata();
  }

  /** Reports the waiting findings. Call once, after the metadata has been read. */
  void release() {
    List<Damage> early = Objects.requireNonNull(waiting);
    waiting = null;
    early.forEach(this::translate);
  }

  private void translate(Damage damage) {
    String table = damage.table();
    KeyspaceRoute route = table == null ? null : metadata.byTable().get(table);
    if (route != null) {
      report(new Finding(damage.effect(), route.name(), damage.key(), damage.description()));
    } else if (table == null) {
      report(new Finding(damage.effect(), null, null, damage.description()));
    } else if (damage.effect() != Damage.Effect.STALE) {
      report(internal(table, damage));
    }
  }

  /** A salvage rebuilds or drops all internal records, except for those of keyspaces. */
  private static Finding internal(String table, Damage damage) {
    Bytes key = damage.key();
    boolean needed =
        table.equals(MetaRecord.TABLE) && (key == null || KeyspaceRecords.nameOf(key) != null);
    return new Finding(
        needed ? damage.effect() : Damage.Effect.HARMLESS,
        null,
        null,
        "internal table "
            + table
            + (key == null ? "" : ", record " + key)
            + ": "
            + damage.description());
  }

  void report(Finding finding) {
    switch (finding.effect()) {
      case LOST -> {
        if (finding.key() == null) {
          unidentified++;
        } else {
          lost++;
        }
      }
      case STALE -> stale++;
      case HARMLESS -> harmless++;
      case TORN -> {}
    }
    listener.found(finding);
  }

  SalvageReport summary(long entries, long bytes) {
    return new SalvageReport(
        metadata.routes().size(), entries, bytes, lost, unidentified, stale, harmless);
  }
}
