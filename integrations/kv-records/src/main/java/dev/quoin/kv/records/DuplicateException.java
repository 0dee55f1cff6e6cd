package dev.quoin.kv.records;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a row's key, or its value in a unique index, belongs to another row. The code is
 * {@link ErrorCode#CONDITION_FAILED}, and the call has written nothing, except for the earlier
 * batches of an {@code insertAll} or {@code putAll} whose outcome is {@link Outcome#PARTIAL}.
 */
public final class DuplicateException extends KvException {
  private static final long serialVersionUID = 1L;

  private final @Nullable String index;

  DuplicateException(@Nullable String index, String message) {
    this(index, Outcome.NOT_APPLIED, message);
  }

  DuplicateException(@Nullable String index, Outcome outcome, String message) {
    super(ErrorCode.CONDITION_FAILED, outcome, message);
    this.index = index;
  }

  /** Returns the {@linkplain Index#name name} of the unique index, or empty if the key is taken. */
  public Optional<String> index() {
    return Optional.ofNullable(index);
  }
}
