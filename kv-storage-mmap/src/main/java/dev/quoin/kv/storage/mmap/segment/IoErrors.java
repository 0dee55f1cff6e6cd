package dev.quoin.kv.storage.mmap.segment;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.DiskFullException;
import java.io.IOException;

/** Translates I/O exceptions to {@link KvException}s. */
public final class IoErrors {
  private IoErrors() {}

  public static ErrorCode code(IOException e) {
    return DiskFullException.codeOf(e);
  }

  public static KvException notApplied(String what, IOException e) {
    return KvException.notApplied(
        code(e), what + ": " + (e instanceof DiskFullException ? e.getMessage() : e), e);
  }
}
