package dev.quoin.kv.spi.runtime;

import java.io.IOException;

/** Thrown by {@link FileStore#lock} if the file is already locked. */
public final class FileInUseException extends IOException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception whose message names the file and, if known, the holder of the lock. */
  public FileInUseException(String message) {
    super(message);
  }
}
