package dev.quoin.kv.backup;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.export.Export;
import dev.quoin.kv.core.export.Layout;
import dev.quoin.kv.core.export.RemoteExport;
import dev.quoin.kv.core.export.VersionFloor;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What a location remembers of one copy of a store, in the names of empty files: the newest backup
 * at its restore, and whether it has since been admitted or refused as the owner.
 */
record RestoredCopy(Repository repository, String id) {
  private static final String ORIGIN = ".origin";
  private static final String ADMITTED = ".admitted";
  private static final String REFUSED = ".refused";

  void recordOrigin(ManifestName newest) {
    repository.writeIfWritable(RestoreCounter.FOLDER, origin(newest), Bytes.EMPTY);
  }

  /**
   * Returns the newest backup if it is later than the restore, and the copy was never the owner.
   */
  private Optional<ManifestName> laterBackup() {
    Optional<String> own = has(ADMITTED) ? Optional.empty() : origin();
    return own.flatMap(file ->
        Timelines.of(repository).newest().filter(newest -> origin(newest).compareTo(file) > 0));
  }

  /**
   * Returns the newest backup if another store took it manually after this copy was restored. That
   * store is still in use, although it renews no claim, so this copy must not take over the
   * location.
   */
  Optional<ManifestName> rivalBackup(Export source, Layout layout, @Nullable OwnerClaim current) {
    long scheduledUntil =
        current == null || current.isManual()
            ? Long.MIN_VALUE
            : current.millis() + Ownership.MAX_SKEW_MILLIS;
    // A standalone node changes its timeline at each restart, and earlier releases recorded no id
    // for its manual backups. Such a backup may thus be this node's own, which its versions reveal.
    boolean mayBeOwn =
        !layout.isCluster()
            && source instanceof RemoteExport
            && (current == null || !current.isManual() || current.copy().isEmpty());
    return laterBackup()
        .filter(backup ->
            backup.until() > scheduledUntil && !backup.timeline().equals(layout.timeline()))
        .filter(backup -> !mayBeOwn || !continuesVersions(source, backup));
  }

  private boolean continuesVersions(Export source, ManifestName backup) {
    long index = repository.retries.callNodes(() -> source.seal(0, 0)).witness().index();
    return repository
        .intactBackup(backup)
        .filter(found -> VersionFloor.isOfSameStore(found.cut().lastIndex(), index))
        .isPresent();
  }

  void admit() {
    if (!has(ADMITTED)) {
      repository.write(OwnerClaim.FOLDER, id + ADMITTED, Bytes.EMPTY);
    }
    if (isRefused()) {
      repository.delete(OwnerClaim.FOLDER, id + REFUSED);
    }
  }

  void refuse() {
    repository.write(OwnerClaim.FOLDER, id + REFUSED, Bytes.EMPTY);
  }

  boolean isRefused() {
    return has(REFUSED);
  }

  private boolean has(String suffix) {
    return repository.list(OwnerClaim.FOLDER).containsKey(id + suffix);
  }

  private Optional<String> origin() {
    try {
      return repository.list(RestoreCounter.FOLDER).keySet().stream()
          .filter(file -> file.startsWith(id + "_") && file.endsWith(ORIGIN))
          .findFirst();
    } catch (KvException e) {
      if (e.code() != ErrorCode.FORBIDDEN) {
        throw e;
      }
      // The folder belongs to another user, who ran a restore. Backups continue without this check.
      repository.warnings.accept("cannot check for rehearsal copies: " + e.getMessage());
      return Optional.empty();
    }
  }

  private String origin(ManifestName backup) {
    return id + "_" + ManifestName.stamp(backup.until()) + ORIGIN;
  }
}
