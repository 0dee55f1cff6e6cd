package dev.quoin.kv.core.operation;

import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of a {@link Command}. Immutable. */
public sealed interface Result {
  /** Returns the response to {@code request}. Throws a KvException if the command was refused. */
  default Response toResponse(Request request) {
    return Response.Done.INSTANCE;
  }

  /** Returns the size of the stored values that this result holds. */
  default long valueBytes() {
    return 0;
  }

  /** Returns the result of an edit, given the version that {@link WriteView#write} returned. */
  static Result updated(@Nullable Version written, long number) {
    return written == null ? Refused.entryTooLarge() : new Updated(written, number);
  }

  /** A put or batch succeeded. Every entry that it wrote has this version. */
  record Written(Version version) implements Result {
    @Override
    public Response toResponse(Request request) {
      return new Response.Written(version);
    }
  }

  /**
   * An edit was executed.
   *
   * @param version the entry's new version, or null if the entry was not changed
   * @param number the numeric result of the edit, such as a sum or length, or 0
   */
  record Updated(@Nullable Version version, long number) implements Result {
    @Override
    public Response toResponse(Request request) {
      return new Response.Updated(version, number);
    }
  }

  /** Entries or sessions were deleted. If the command reached its limit, more may remain. */
  record Deleted(long count, boolean more) implements Result {
    private static final Response NONE = new Response.Counted(0);
    private static final Response ONE = new Response.Counted(1);

    @Override
    public Response toResponse(Request request) {
      if (request.range() != null) {
        return new Response.Removed(count, more);
      }
      return count == 0 ? NONE : count == 1 ? ONE : new Response.Counted(count);
    }
  }

  /** The condition did not hold, so nothing changed. The version is null for an absent entry. */
  record ConditionFailed(@Nullable Version found) implements Result {
    @Override
    public Response toResponse(Request request) {
      return new Response.ConditionFailed(found);
    }
  }

  /** The command was rejected. The outcome says whether an earlier attempt may have applied. */
  record Refused(ErrorCode code, Outcome outcome, String message) implements Result {
    /**
     * Returns the rejection of a write whose session is unknown. Only the client knows whether
     * there was an earlier attempt.
     */
    public static Refused expired(long session) {
      return new Refused(
          ErrorCode.SESSION_EXPIRED,
          Outcome.IN_DOUBT,
          "session %s has expired, so the outcome of earlier attempts of this write is unknown"
              .formatted(Long.toUnsignedString(session)));
    }

    /** Returns the rejection of a write whose result the client has already acknowledged. */
    public static Refused forgotten(long sequence, long acknowledged) {
      return new Refused(
          ErrorCode.INVALID_ARGUMENT,
          Outcome.IN_DOUBT,
          "the result of sequence %s was discarded, because the client has acknowledged up to %s"
              .formatted(sequence, acknowledged));
    }

    static Refused entryTooLarge() {
      return new Refused(
          ErrorCode.TOO_LARGE,
          Outcome.NOT_APPLIED,
          "the changes of one log entry exceed " + WriteView.MAX_LOG_ENTRY_BYTES + " bytes");
    }

    @Override
    public Response toResponse(Request request) {
      throw toException();
    }

    public KvException toException() {
      return new KvException(code, outcome, message);
    }
  }

  /** A step of a transaction read an entry, which is null if it is absent. */
  record Found(@Nullable Entry entry) implements Result {
    @Override
    public long valueBytes() {
      return entry == null ? 0 : entry.value().length();
    }

    @Override
    public Response toResponse(Request request) {
      return entry == null ? Response.Found.NOTHING : new Response.Found(entry);
    }
  }

  /** The number of entries in a range, and the sum of their digests. */
  record Measured(long count, long digest) implements Result {}

  /**
   * A transaction, or one group's part of it, was executed or prepared; or a {@link
   * WriteAllOperation} was executed.
   *
   * @param failedCheck the index of the check that failed, or {@link #ALL_HOLD}
   * @param results the results of measuring checks, followed by one result for each step
   */
  record Transacted(int failedCheck, List<Result> results) implements Result {
    /** The value of {@code failedCheck} if no check failed. */
    public static final int ALL_HOLD = -1;

    public Transacted {
      results = List.copyOf(results);
    }

    @Override
    public long valueBytes() {
      long bytes = 0;
      for (Result result : results) {
        bytes += result.valueBytes();
      }
      return bytes;
    }

    @Override
    public Response toResponse(Request request) {
      return switch (request) {
        case Request.Transact transaction -> toTransactResponse(transaction);
        case Request.WriteAll all -> WriteAllOperation.respond(all, results);
        default -> Response.Done.INSTANCE;
      };
    }

    /** Returns the response to the transaction that produced this result. */
    public Response.Transacted toTransactResponse(Request.Transact request) {
      List<Request> parts = failedCheck == ALL_HOLD ? request.then() : request.otherwise();
      List<Response> responses = new ArrayList<>(results.size());
      for (int i = 0; i < results.size(); i++) {
        responses.add(results.get(i).toResponse(parts.get(i)));
      }
      return new Response.Transacted(failedCheck, responses);
    }
  }

  /** The attempt {@code id} of a transaction over several groups committed at a hybrid time. */
  record Decided(TransactionId id, long time, Transacted done) implements Result {
    @Override
    public long valueBytes() {
      return done.valueBytes();
    }
  }

  /**
   * A group's part was prepared at a hybrid time, and has the result {@code done} on commit.
   *
   * @param untilMillis when the first entry that it has read expires, in milliseconds since 1970.
   *     It is {@link #FOREVER} if none does, or if the mode is not {@link PrepareMode#BOUNDED}
   */
  record Prepared(long time, Transacted done, long untilMillis) implements Result {
    public static final long FOREVER = Long.MAX_VALUE;

    public Prepared(long time, Transacted done) {
      this(time, done, FOREVER);
    }

    @Override
    public long valueBytes() {
      return done.valueBytes();
    }
  }

  /** The transaction was aborted. It had no effect, and can no longer commit. */
  record Aborted() implements Result {}

  /** A prepared transaction has locked the command's keys. It had no effect; retry it. */
  record Locked() implements Result {}

  /** A child of a split has stored its parent's rows up to a position. */
  record Filled(CopyPage.Position position) implements Result {}

  /** The command succeeded and has no further result. */
  record Done() implements Result {}
}
