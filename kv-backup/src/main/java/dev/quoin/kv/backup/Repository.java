package dev.quoin.kv.backup;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.backup.BackupTarget;
import dev.quoin.kv.spi.runtime.Platform;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Reads and writes the files of a backup target, with retries and checksum checks. Thread-safe. */
final class Repository {
  /** Folder of backup manifests. Each is stored twice, in case one copy is damaged. */
  static final String BACKUPS = "backups";

  /** Folder of the parts (data files) of backups. */
  static final String DATA = "data";

  /** Folder of the manifests of archive segments. */
  static final String LOG = "log";

  /** Folder of the parts of archive segments. */
  static final String CHANGES = "changes";

  /** Suffix of a copy of the manifest that a running backup builds on. Pruning keeps its parts. */
  static final String PIN = ".pin";

  /** Suffix of the pin of a running restore. Pruning keeps its backup and the archive after it. */
  static final String RESTORE_PIN = "_1" + PIN;

  /** Suffix of an empty file that marks a part of a backup, or a segment, as damaged. */
  static final String DAMAGED = ".damaged";

  final BackupTarget target;
  final Platform platform;
  final Retries retries;
  final Consumer<String> warnings;

  /** The segments that are known to have no changes. */
  final Set<ManifestName> emptySegments = ConcurrentHashMap.newKeySet();

  Repository(BackupTarget target, Platform platform, Consumer<String> warnings) {
    this.target = target;
    this.platform = platform;
    this.warnings = warnings;
    this.retries = new Retries(platform, warnings);
  }

  SortedMap<String, Long> list(String folder) {
    return retries.call(() -> target.list(folder));
  }

  void write(String folder, String name, Bytes content) {
    retries.run(() -> target.write(folder, name, content));
  }

  /** Like {@link #write}, but does not retry the errors of a read-only or full location. */
  void writeIfWritable(String folder, String name, Bytes content) {
    try {
      target.write(folder, name, content);
    } catch (KvException e) {
      if (!e.code().isRetryable()) {
        throw e;
      }
      write(folder, name, content);
    }
  }

  void delete(String folder, String name) {
    retries.run(() -> target.delete(folder, name));
  }

  /**
   * Reads a file if it exists. Throws DAMAGED if it stays unreadable while its folder can be
   * listed.
   */
  Optional<Bytes> find(String folder, String name) {
    try {
      return retries.call(() -> Optional.ofNullable(target.read(folder, name)));
    } catch (KvException e) {
      if (e.code() != ErrorCode.IO_ERROR && e.code() != ErrorCode.FORBIDDEN) {
        throw e;
      } else if (!list(folder).containsKey(name)) {
        // S3 denies access to an absent key if the right to list is limited to a prefix.
        return Optional.empty();
      }
      throw e.code() == ErrorCode.FORBIDDEN
          ? e
          : damaged(folder, name, "is unreadable (" + e.getMessage() + ")");
    }
  }

  /** Returns the backups, oldest first. */
  List<ManifestName> backups() {
    return names(list(BACKUPS).keySet());
  }

  /** Returns the archive segments, ordered by end time. */
  List<ManifestName> segments() {
    return names(list(LOG).keySet());
  }

  static List<ManifestName> names(Set<String> files) {
    return files.stream()
        .flatMap(file -> ManifestName.parse(file).stream())
        .distinct()
        .sorted(ManifestName.BY_END)
        .toList();
  }

  /** Reads a manifest file, throwing DAMAGED if it is missing or corrupt. */
  Manifest manifest(String folder, String file) {
    return decode(
        folder, file, find(folder, file).orElseThrow(() -> damaged(folder, file, "is missing")));
  }

  private Manifest decode(String folder, String file, Bytes content) {
    Manifest manifest = Manifest.decode(content);
    if (manifest == null || !ManifestName.parse(file).equals(Optional.of(manifest.name()))) {
      throw damaged(
          folder,
          file,
          manifest == null
              ? "has a wrong checksum"
              : "contains a different manifest, " + manifest.name());
    }
    return manifest;
  }

  /** Reads a backup's manifest, falling back to its copy. Damage is reported as a warning. */
  Optional<Manifest> intactBackup(ManifestName name) {
    return intactBackup(name, warnings);
  }

  Optional<Manifest> intactBackup(ManifestName name, Consumer<String> damage) {
    return unlessDamaged(() -> manifest(BACKUPS, name.file()), damage)
        .or(() -> unlessDamaged(() -> manifest(BACKUPS, name.copy()), damage));
  }

  /** Reads a segment's manifest, or that of the longer empty segment that has just replaced it. */
  Manifest segment(ManifestName name) {
    return find(LOG, name.file())
        .map(content -> decode(LOG, name.file(), content))
        .or(() ->
            segments().stream()
                .filter(other ->
                    other.timeline().equals(name.timeline())
                        && other.from() == name.from()
                        && other.until() > name.until())
                .max(ManifestName.BY_END)
                .map(this::segment))
        .orElseThrow(() -> damaged(LOG, name.file(), "is missing"));
  }

  /**
   * Returns the newest readable backup. Throws INVALID_ARGUMENT if it belongs to another store,
   * because pruning this store's backups would then delete the other store's.
   */
  Optional<Manifest> newestOf(String store) {
    List<ManifestName> names = backups();
    Optional<Manifest> newest = Optional.empty();
    for (int i = names.size() - 1; i >= 0 && newest.isEmpty(); i--) {
      newest = intactBackup(names.get(i));
    }
    if (newest.isPresent() && !newest.get().layout().store().equals(store)) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "%s holds the backups of store %s, not of this store (%s); use a separate location for each store, including a cluster that was created from one"
              .formatted(target, newest.get().layout().store(), store));
    }
    return newest;
  }

  /**
   * Returns the manifests in the pins with a suffix that were written at or after {@code since}.
   */
  List<Manifest> pinned(String suffix, long since) {
    return list(DATA).keySet().stream()
        .filter(file -> file.endsWith(suffix) && ManifestName.originOf(file).orElse(0L) >= since)
        .flatMap(file -> unlessDamaged(() -> find(DATA, file), warnings).stream())
        .flatMap(content -> content.map(Manifest::decode).stream())
        .toList();
  }

  /** Returns the file that a marker belongs to, or else the file itself. */
  static String withoutMarker(String file) {
    return file.replace(DAMAGED, "");
  }

  /** Reads a part, throwing DAMAGED if it is missing or does not match its manifest entry. */
  Bytes read(String folder, Manifest.Part part) {
    Bytes content =
        find(folder, part.name()).orElseThrow(() -> damaged(folder, part.name(), "is missing"));
    if (content.length() != part.bytes()) {
      throw damaged(
          folder,
          part.name(),
          "has %s bytes (expected: %s)".formatted(content.length(), part.bytes()));
    }
    if (Manifest.checksum(content) != part.checksum()) {
      throw damaged(folder, part.name(), "has a wrong checksum");
    }
    return content;
  }

  KvException damaged(String folder, String file, String how) {
    return KvException.notApplied(
        ErrorCode.DAMAGED, "%s/%s/%s %s".formatted(target, folder, file, how));
  }

  /** Calls {@code read}. If it throws DAMAGED, reports that to {@code damage} and returns empty. */
  static <T> Optional<T> unlessDamaged(Supplier<T> read, Consumer<String> damage) {
    try {
      return Optional.of(read.get());
    } catch (KvException e) {
      if (e.code() != ErrorCode.DAMAGED) {
        throw e;
      }
      damage.accept(String.valueOf(e.getMessage()));
      return Optional.empty();
    }
  }

  void close() {
    retries.cancel();
    target.close();
  }
}
