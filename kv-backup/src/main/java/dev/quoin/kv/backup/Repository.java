package dev.quoin.kv.backup;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.export.Row;
import dev.quoin.kv.spi.backup.BackupTarget;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.runtime.Platform;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The files in a target: where each kind is kept, read with retries and checked. Thread-safe. */
final class Repository {
  /** The manifests of backups, each twice: one damaged file must not cost a whole backup. */
  static final String BACKUPS = "backups";

  /** The parts of backups. */
  static final String DATA = "data";

  /** The manifests of the archive's segments. */
  static final String LOG = "log";

  /** The parts of segments. */
  static final String CHANGES = "changes";

  /** Among the parts, the manifest that a backup under way builds on: pruning spares its files. */
  static final String PIN = ".pin";

  /** After the name of a part, an empty file which says that no further backup may share it. */
  static final String DAMAGED = ".damaged";

  final BackupTarget target;
  final Platform platform;
  final Retries retries;
  final Consumer<String> warnings;

  Repository(BackupTarget target, Platform platform, Consumer<String> warnings) {
    this.target = target;
    this.platform = platform;
    this.warnings = warnings;
    this.retries = new Retries(platform.scheduler(), warnings);
  }

  SortedMap<String, Long> list(String folder) {
    return retries.call(() -> target.list(folder));
  }

  void write(String folder, String name, Bytes content) {
    retries.run(() -> target.write(folder, name, content));
  }

  void delete(String folder, String name) {
    retries.run(() -> target.delete(folder, name));
  }

  private Optional<Bytes> find(String folder, String name) {
    return retries.call(() -> Optional.ofNullable(target.read(folder, name)));
  }

  /** Returns the backups, oldest first. */
  List<Name> backups() {
    return names(BACKUPS);
  }

  /** Returns the segments, in the order in which they end. */
  List<Name> segments() {
    return names(LOG);
  }

  private List<Name> names(String folder) {
    return list(folder).keySet().stream()
        .flatMap(file -> Name.parse(file).stream())
        .distinct()
        .sorted(Name.BY_END)
        .toList();
  }

  /** Reads one file as a manifest; DAMAGED if it is missing or not whole. */
  Manifest manifest(String folder, String file) {
    return decode(
        folder, file, find(folder, file).orElseThrow(() -> damaged(folder, file, "is missing")));
  }

  private Manifest decode(String folder, String file, Bytes content) {
    Manifest manifest = Manifest.decode(content);
    if (manifest == null || !Name.parse(file).equals(Optional.of(manifest.name()))) {
      throw damaged(
          folder,
          file,
          manifest == null ? "has a wrong checksum" : "holds the manifest " + manifest.name());
    }
    return manifest;
  }

  /** Reads the manifest of a backup from either copy; damage is a warning. */
  Optional<Manifest> intactBackup(Name name) {
    return unlessDamaged(() -> manifest(BACKUPS, name.file()), warnings)
        .or(() -> unlessDamaged(() -> manifest(BACKUPS, name.copy()), warnings));
  }

  /** Reads the manifest of a segment, or of the longer one that has just replaced an empty one. */
  Manifest segment(Name name) {
    return find(LOG, name.file())
        .map(content -> decode(LOG, name.file(), content))
        .or(
            () ->
                segments().stream()
                    .filter(
                        other ->
                            other.timeline().equals(name.timeline())
                                && other.from() == name.from()
                                && other.until() > name.until())
                    .max(Name.BY_END)
                    .map(this::segment))
        .orElseThrow(() -> damaged(LOG, name.file(), "is missing"));
  }

  /**
   * Returns the newest backup that can be read.
   *
   * @throws KvException INVALID_ARGUMENT if it is of another store, whose backups this one's would
   *     push out of the retention
   */
  Optional<Manifest> newestOf(String store) {
    List<Name> names = backups();
    Optional<Manifest> newest = Optional.empty();
    for (int i = names.size() - 1; i >= 0 && newest.isEmpty(); i--) {
      newest = intactBackup(names.get(i));
    }
    if (newest.isPresent() && !newest.get().layout().store().equals(store)) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "%s holds the backups of store %s (expected: of this one, %s); give each store a place of its own"
              .formatted(target, newest.get().layout().store(), store));
    }
    return newest;
  }

  /** Returns the manifests that were pinned since a time, and still are. */
  List<Manifest> pinned(long since) {
    return list(DATA).keySet().stream()
        .filter(file -> file.endsWith(PIN) && Name.originOf(file).orElse(0L) >= since)
        .flatMap(file -> find(DATA, file).map(Manifest::decode).stream())
        .toList();
  }

  /** Leaves that mark, if the target may be written to. */
  void markDamaged(String part) {
    try {
      target.write(DATA, part + DAMAGED, Bytes.EMPTY);
    } catch (KvException e) {
      warnings.accept(
          "the next backup must be a full one, as the damage cannot be marked: " + e.getMessage());
    }
  }

  /** Reads a part; DAMAGED if it is missing or not what its manifest says. */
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

  /** Reads the rows of a part, as {@link #read}. */
  List<Row> rows(String folder, Manifest.Part part) {
    BinaryReader in = new BinaryReader(read(folder, part), part.name());
    List<Row> rows = new ArrayList<>();
    while (in.remaining() > 0) {
      rows.add(Row.read(in));
    }
    return rows;
  }

  KvException damaged(String folder, String file, String how) {
    return KvException.notApplied(
        ErrorCode.DAMAGED, "%s/%s/%s %s".formatted(target, folder, file, how));
  }

  /**
   * Returns what was read; or nothing, having told {@code damage} why. Other failures are thrown.
   */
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
