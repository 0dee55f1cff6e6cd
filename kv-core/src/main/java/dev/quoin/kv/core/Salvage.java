package dev.quoin.kv.core;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.core.entry.StoreLayout;
import dev.quoin.kv.core.entry.TransformCheck;
import dev.quoin.kv.core.export.EngineImport;
import dev.quoin.kv.core.export.VersionFloor;
import dev.quoin.kv.core.meta.KeyspaceRecords;
import dev.quoin.kv.core.meta.RevisionSource;
import dev.quoin.kv.core.salvage.SalvageTarget;
import dev.quoin.kv.core.salvage.SalvagedMetadata;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.runtime.DiskFullException;
import dev.quoin.kv.spi.runtime.FileStore;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Capability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.storage.Table;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Verifies a closed store, or copies everything readable from it to a new directory. Both work on a
 * store that no longer opens, and neither changes any of its files. Immutable.
 *
 * <pre>{@code
 * SalvageReport report = Salvage.of(new MmapEngineFactory(), damaged).to(saved, listener);
 * }</pre>
 */
public final class Salvage {
  /**
   * Added to new versions if the record of the highest version may be lost. It covers what 250,000
   * restarts would have reserved.
   */
  private static final long UNKNOWN_VERSIONS = 1L << 40;

  private final StorageEngineFactory factory;
  private final Path source;
  private final Platform platform;
  private final Map<String, String> settings;

  private Salvage(
      StorageEngineFactory factory, Path source, Platform platform, Map<String, String> settings) {
    this.factory = factory;
    this.source = source;
    this.platform = platform;
    this.settings = settings;
  }

  /** Selects the directory of an embedded store or standalone node, and its engine. */
  public static Salvage of(StorageEngineFactory factory, Path directory) {
    return new Salvage(factory, directory, Platform.system(), Map.of());
  }

  /** Returns whether a directory is the target of a salvage that is running or was interrupted. */
  public static boolean isUnfinished(FileStore files, Path directory) {
    return SalvageTarget.isUnfinished(files, directory);
  }

  /** Returns a copy that uses another platform. The default is {@link Platform#system}. */
  public Salvage platform(Platform other) {
    return new Salvage(factory, source, other, settings);
  }

  /** Returns a copy that opens both the old and the new store with these engine settings. */
  public Salvage settings(Map<String, String> other) {
    return new Salvage(factory, source, platform, Map.copyOf(other));
  }

  /**
   * Reads the whole store and reports what {@link #to} would save and lose. Blocks until done.
   *
   * @throws KvException NOT_FOUND if there is no store, IN_USE if it is open, WRONG_ENGINE if it is
   *     a replica, UNSUPPORTED if the engine cannot read damaged stores, DAMAGED if nothing is
   *     readable, INVALID_ARGUMENT if the factory lacks the store's transform or secret,
   *     FORMAT_TOO_NEW or IO_ERROR
   */
  public SalvageReport verify(VerifyListener listener) {
    SalvageFindings findings = new SalvageFindings(listener);
    try (StorageEngine engine = openSource(findings)) {
      return new SalvageReader(engine, findings).readEntries(row -> {});
    }
  }

  /**
   * Durably writes every readable entry, with its version and expiry, to a new store of the same
   * engine. Blocks until done. The new store issues only versions that the old one never used.
   * Leases and client sessions end, as in a restore.
   *
   * <p>The target does not open as a store until it is complete. After a failure it is left empty.
   *
   * @param target a new or empty directory outside the damaged store
   * @throws KvException as {@link #verify} does; INVALID_ARGUMENT for any other target, or NO_SPACE
   */
  public SalvageReport to(Path target, VerifyListener listener) {
    SalvageFindings findings = new SalvageFindings(listener);
    try (SalvageTarget directory = new SalvageTarget(platform.files(), source, target);
        StorageEngine engine = openSource(findings)) {
      SalvageReader reader = new SalvageReader(engine, findings);
      SalvageReport report;
      try (StorageEngine copy =
          factory.open(directory.stage(), platform, StorageListener.logging(), settings)) {
        report = copy(reader, copy);
      } catch (KvException e) {
        throw failure(e.code(), target, e.getMessage(), e);
      }
      directory.publish();
      return report;
    } catch (IOException e) {
      throw failure(DiskFullException.codeOf(e), target, e.toString(), e);
    }
  }

  private StorageEngine openSource(SalvageFindings findings) {
    if (isUnfinished(platform.files(), source)) {
      throw KvException.notApplied(
          ErrorCode.NOT_FOUND,
          source + " holds a salvage that has not finished; salvage the original store again");
    }
    StorageEngine engine = factory.openDamaged(source, platform, settings, findings);
    if (!engine.capabilities().contains(Capability.TRANSFORMED_VALUES)) {
      return engine;
    }
    // A damaged engine allows only one scan of each table, and the check uses that up.
    try (engine) {
      TransformCheck.run(engine);
    }
    findings.reset();
    return factory.openDamaged(source, platform, settings, findings);
  }

  private static KvException failure(
      ErrorCode code, Path target, @Nullable String reason, Exception cause) {
    return KvException.notApplied(
        code, "cannot save the store to " + target + ": " + reason, cause);
  }

  private SalvageReport copy(SalvageReader reader, StorageEngine copy) {
    StoreLayout.RESTORING.mark(copy);
    EngineImport rows = new EngineImport(copy, VersionFloor.NONE, platform.random());
    SalvageReport report = reader.readEntries(rows::add);
    rows.flush();
    SalvagedMetadata metadata = reader.metadata();
    Table meta = copy.table(MetaRecord.TABLE);

    KeyspaceRecords.save(copy, meta, rows.fitted(metadata.definitions()), metadata.lastKeyspace());
    long reserved = Math.max(0, metadata.ceiling() - rows.lastIndex());
    long unknown = metadata.isIncomplete() ? UNKNOWN_VERSIONS : 0;
    RevisionSource.save(copy, meta, rows.nextIndex() + reserved + unknown, reader.lastTimestamp());
    String identity = metadata.identity();
    if (identity != null) {
      StoreExport.saveIdentity(copy, identity);
    }
    copy.sync();
    StoreLayout.EMBEDDED.mark(copy);
    return report;
  }
}
