package dev.quoin.kv.core.entry;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.storage.Capability;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.TransformingEngine;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells a missing transform or a wrong secret from damage, which a node would repair by replacing
 * the files. It only reads.
 *
 * <p>Damage spoils some values, whereas a wrong secret spoils all. One value that matches the
 * store's own checksum therefore proves the secret, also with a cipher that decodes anything.
 */
public final class TransformCheck {
  /** With the right secret, the first value usually decides. */
  private static final int SAMPLES_PER_TABLE = 16;

  private final StorageEngine engine;

  /** Why the first value that the engine did read is unusable. */
  private @Nullable KvException rejection;

  private TransformCheck(StorageEngine engine) {
    this.engine = engine;
  }

  /** Throws INVALID_ARGUMENT unless an engine has the transform and the secret of its values. */
  public static void run(StorageEngine engine) {
    TransformingEngine.checkDecoded(engine);
    if (engine.capabilities().contains(Capability.TRANSFORMED_VALUES)) {
      new TransformCheck(engine).checkSecret();
    }
  }

  private void checkSecret() {
    Set<String> names = engine.tableNames();
    List<String> tables =
        Stream.concat(
                names.stream().filter(MetaRecord.TABLE::equals),
                names.stream().filter(StoreLayout::isKeyspace))
            .toList();
    if (tables.stream().noneMatch(this::hasIntactValue) && rejection != null) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "the ValueTransform cannot decode the values of this store; open it with the transform and the secret that wrote it",
          rejection);
    }
  }

  private boolean hasIntactValue(String table) {
    try (Cursor cursor = engine.scan(engine.table(table), ScanRange.all())) {
      for (int i = 0; i < SAMPLES_PER_TABLE && cursor.next(); i++) {
        if (isIntact(table, cursor)) {
          return true;
        }
      }
    } catch (KvException e) {
      rethrowUnlessUnreadable(e);
    }
    return false;
  }

  private boolean isIntact(String table, Cursor cursor) {
    boolean isMeta = table.equals(MetaRecord.TABLE);
    boolean isDecoded = false;
    try {
      var value = cursor.value();
      isDecoded = true;
      if (isMeta) {
        var _ = MetaRecord.open(cursor.key(), value);
      } else {
        var _ = ValueHeader.decode(table, cursor.key(), value);
      }
      return true;
    } catch (KvException e) {
      rethrowUnlessUnreadable(e);
      // The cells of an eventual replica have another header, so only a meta record must match.
      if (rejection == null && (isDecoded ? isMeta : TransformingEngine.isUndecodable(e))) {
        rejection = e;
      }
      return false;
    }
  }

  /** What the engine itself cannot read says nothing about the secret. */
  private static void rethrowUnlessUnreadable(KvException failure) {
    if (failure.code() != ErrorCode.DAMAGED && failure.code() != ErrorCode.IO_ERROR) {
      throw failure;
    }
  }
}
