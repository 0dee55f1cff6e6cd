package dev.quoin.kv.backup;

import dev.quoin.kv.core.export.KeyspaceDefinition;
import dev.quoin.kv.core.export.Layout;
import dev.quoin.kv.core.export.LayoutSupplement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds the layout that a store had at a moment which a backup and its archive cover. */
final class PastLayout {
  private PastLayout() {}

  /**
   * Returns the layout at the end of a route. A manifest has the quotas and capacities as of its
   * end. If they changed during the segment that contains the moment, the larger ones apply, so
   * that a restore to just before a capacity was lowered does not evict the same entries again.
   */
  static Layout at(Repository repository, Route route, Inspection found) {
    long millis = route.moment().toEpochMilli();
    Manifest base = route.base();
    List<ManifestName> path = route.path();
    Layout after = newest(repository, base, path, found);
    if (after.millis() <= millis || path.isEmpty()) {
      return after.at(millis);
    }

    Map<Integer, KeyspaceDefinition> earlier = new HashMap<>();
    newest(repository, base, path.subList(0, path.size() - 1), found)
        .keyspaces()
        .forEach(keyspace -> earlier.put(keyspace.route().number(), keyspace.definition()));

    List<Layout.Lifetime> keyspaces = new ArrayList<>();
    for (Layout.Lifetime keyspace : after.keyspaces()) {
      KeyspaceDefinition later = keyspace.definition();
      KeyspaceDefinition before = earlier.getOrDefault(keyspace.route().number(), later);
      boolean hasChanged =
          before.quotaBytes() != later.quotaBytes() || !before.capacity().equals(later.capacity());
      if (hasChanged && keyspace.covers(millis)) {
        repository.warnings.accept(
            "the quota or capacity of keyspace %s changed close to the restored time; the larger one applies"
                .formatted(keyspace.route().name()));
      }
      keyspaces.add(keyspace.with(later.widenedTo(before)));
    }
    return after.withKeyspaces(keyspaces).at(millis);
  }

  /** Skips damaged segments, and records them in {@code found}. */
  private static Layout newest(
      Repository repository, Manifest base, List<ManifestName> path, Inspection found) {
    for (int i = path.size() - 1; i >= 0; i--) {
      ManifestName name = path.get(i);
      Optional<Manifest> segment =
          Repository.unlessDamaged(
              () -> repository.segment(name), problem -> found.damaged(name, problem));
      if (segment.isPresent()) {
        return complete(repository, segment.get(), SupplementFile.ofSegment(name));
      }
    }
    return complete(repository, base, SupplementFile.ofBackup(base.name()));
  }

  private static Layout complete(Repository repository, Manifest manifest, SupplementFile file) {
    return Repository.unlessDamaged(() -> file.read(repository, manifest), repository.warnings)
        .orElse(LayoutSupplement.NONE)
        .applyTo(manifest.layout());
  }
}
