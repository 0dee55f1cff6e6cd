package dev.quoin.kv.storage.rocks;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.util.OptionalInt;

/**
 * Rejects the paths that RocksDB would misread. Its Java binding passes them in JNI's modified
 * UTF-8, in which a character beyond U+FFFF has other bytes than in the file system.
 */
final class NativePaths {
  private NativePaths() {}

  static void check(String path) {
    OptionalInt character =
        path.codePoints().filter(Character::isSupplementaryCodePoint).findFirst();
    if (character.isPresent()) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "RocksDB cannot use the path %s, because it contains U+%X; choose a path without emoji or other characters beyond U+FFFF"
              .formatted(path, character.getAsInt()));
    }
  }
}
