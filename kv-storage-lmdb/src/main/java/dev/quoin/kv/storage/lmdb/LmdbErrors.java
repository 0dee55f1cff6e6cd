package dev.quoin.kv.storage.lmdb;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import jnr.constants.platform.Errno;
import org.lmdbjava.Cursor;
import org.lmdbjava.Env;
import org.lmdbjava.LmdbNativeException;
import org.lmdbjava.Txn;

/** Translates LMDB exceptions into {@link KvException}s. */
final class LmdbErrors {
  private LmdbErrors() {}

  /** Translates the failure of {@code action}, a verb phrase. A KvException is returned as is. */
  static KvException of(String action, Outcome outcome, RuntimeException error) {
    return error instanceof KvException known
        ? known
        : new KvException(
            codeOf(error), outcome, "failed to " + action + ": " + error.getMessage(), error);
  }

  static KvException read(String action, RuntimeException error) {
    return of(action, Outcome.NOT_APPLIED, error);
  }

  private static ErrorCode codeOf(RuntimeException error) {
    if (error instanceof LmdbNativeException.PageCorruptedException
        || error instanceof LmdbNativeException.PageNotFoundException
        || error instanceof LmdbNativeException.PageFullException
        || error instanceof Cursor.FullException
        || error instanceof Env.FileInvalidException) {
      return ErrorCode.DAMAGED;
    }
    if (error instanceof Env.VersionMismatchException) {
      return ErrorCode.FORMAT_TOO_NEW;
    }
    if (error instanceof Txn.TxFullException) {
      return ErrorCode.TOO_LARGE;
    }
    if (error instanceof Env.ReadersFullException) {
      return ErrorCode.OVERLOADED;
    }
    if (error instanceof LmdbNativeException.PanicException) {
      return ErrorCode.IO_ERROR;
    }
    if (isErrno(error, Errno.ENOSPC) || isErrno(error, Errno.EDQUOT)) {
      return ErrorCode.NO_SPACE;
    }
    return error instanceof LmdbNativeException.ConstantDerivedException || isUnmappedCode(error)
        ? ErrorCode.IO_ERROR
        : ErrorCode.INTERNAL;
  }

  /** On Windows, LMDB returns system error codes, for most of which lmdbjava has no exception. */
  private static boolean isUnmappedCode(RuntimeException error) {
    StackTraceElement[] stack = error.getStackTrace();
    return error instanceof IllegalArgumentException
        && stack.length > 0
        && stack[0].getClassName().equals("org.lmdbjava.ResultCodeMapper");
  }

  static boolean isErrno(RuntimeException error, Errno errno) {
    return error instanceof LmdbNativeException known && known.resultCode() == errno.intValue();
  }
}
