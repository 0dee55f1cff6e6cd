package dev.quoin.kv.spi.runtime;

import dev.quoin.kv.ErrorCode;
import java.io.IOException;

/**
 * Thrown by {@link FileStore} and {@link StorageFile} when a write fails because the disk is full,
 * so that callers need not parse the operating system's message. The failure is transient: the same
 * operation may succeed once space is freed. A sync never throws this exception, because the
 * contents of the disk are unknown after any failed sync.
 */
public final class DiskFullException extends IOException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception with the given message. */
  public DiskFullException(String message) {
    super(message);
  }

  /** Creates an exception whose cause is the operating system's error. */
  public DiskFullException(String message, Throwable cause) {
    super(message, cause);
  }

  /** Maps an I/O error to {@code NO_SPACE} for a full disk, and otherwise to {@code IO_ERROR}. */
  public static ErrorCode codeOf(IOException error) {
    return error instanceof DiskFullException ? ErrorCode.NO_SPACE : ErrorCode.IO_ERROR;
  }
}
