package dev.quoin.kv.core.operation;

import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What became of a command. Immutable. */
public sealed interface Result {
  /**
   * Returns the response to the request that produced this result.
   *
   * @throws KvException if the command was refused
   */
  default Response toResponse(Request request) {
    return Response.Done.INSTANCE;
  }

  /** Returns the result of an edit, given the version that {@link WriteView#write} returned. */
  static Result updated(@Nullable Version written, long number) {
    return written == null ? Refused.entryTooLarge() : new Updated(written, number);
  }

  /**
   * It wrote.
   *
   * @param version the version of every entry it wrote
   */
  record Written(Version version) implements Result {
    @Override
    public Response toResponse(Request request) {
      return new Response.Written(version);
    }
  }

  /**
   * It changed an entry from what it was, or left it as it is.
   *
   * @param version the version the entry has now, or null if it was left as it is
   * @param number the sum or the length, where the command has one
   */
  record Updated(@Nullable Version version, long number) implements Result {
    @Override
    public Response toResponse(Request request) {
      return new Response.Updated(version, number);
    }
  }

  /**
   * It removed.
   *
   * @param count how many entries, or sessions, there were
   * @param more whether there were more than the limit
   */
  record Deleted(long count, boolean more) implements Result {
    @Override
    public Response toResponse(Request request) {
      return request.range() == null
          ? new Response.Counted(count)
          : new Response.Removed(count, more);
    }
  }

  /**
   * Its condition did not hold, so it did nothing.
   *
   * @param found the version of the entry, or null if there is none
   */
  record ConditionFailed(@Nullable Version found) implements Result {
    @Override
    public Response toResponse(Request request) {
      return new Response.ConditionFailed(found);
    }
  }

  /**
   * It was refused.
   *
   * @param code why
   * @param outcome whether it may have happened, by an earlier attempt
   * @param message for people
   */
  record Refused(ErrorCode code, Outcome outcome, String message) implements Result {
    /** Returns the refusal of a write whose session is not known: only its client may know more. */
    public static Refused expired(long session) {
      return new Refused(
          ErrorCode.SESSION_EXPIRED,
          Outcome.IN_DOUBT,
          "session %s has expired: what became of earlier attempts of this write is not known"
              .formatted(Long.toUnsignedString(session)));
    }

    /** Returns the refusal of a write whose result its client has acknowledged. */
    public static Refused forgotten(long sequence, long acknowledged) {
      return new Refused(
          ErrorCode.INVALID_ARGUMENT,
          Outcome.IN_DOUBT,
          "sequence %s: its result was acknowledged and forgotten (expected: > %s)"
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

    /** Returns the exception that tells of this. */
    public KvException toException() {
      return new KvException(code, outcome, message);
    }
  }

  /**
   * It has read.
   *
   * @param entry the entry, or null if there is none
   */
  record Found(@Nullable Entry entry) implements Result {
    @Override
    public Response toResponse(Request request) {
      return entry == null ? Response.Found.NOTHING : new Response.Found(entry);
    }
  }

  /**
   * What the entries of a range are like.
   *
   * @param count how many there are
   * @param digest the sum of their digests
   */
  record Measured(long count, long digest) implements Result {}

  /**
   * A transaction, or a part of one, was carried out or prepared.
   *
   * @param failedCheck which check does not hold, from 0, or {@link #ALL_HOLD}
   * @param results what was measured, and one for each step
   */
  record Transacted(int failedCheck, List<Result> results) implements Result {
    /** All checks hold. */
    public static final int ALL_HOLD = -1;

    /** Keeps a copy. */
    public Transacted {
      results = List.copyOf(results);
    }

    @Override
    public Response toResponse(Request request) {
      return RequestType.of(request) == RequestType.TRANSACT
          ? toAnswer((Request.Transact) request)
          : Response.Done.INSTANCE;
    }

    /** Returns the answer to the transaction that was carried out with this result. */
    public Response.Transacted toAnswer(Request.Transact request) {
      List<Request> parts = failedCheck == ALL_HOLD ? request.then() : request.otherwise();
      List<Response> responses = new ArrayList<>(results.size());
      for (int i = 0; i < results.size(); i++) {
        responses.add(results.get(i).toResponse(parts.get(i)));
      }
      return new Response.Transacted(failedCheck, responses);
    }
  }

  /**
   * A transaction over several groups was decided: it has happened.
   *
   * @param id the transaction, of several attempts the one that was decided
   * @param time the hybrid time at which it was
   * @param done what it came to
   */
  record Decided(TransactionId id, long time, Transacted done) implements Result {}

  /**
   * A part of a transaction is prepared.
   *
   * @param time the hybrid time at which it was
   * @param done what it will come to
   */
  record Prepared(long time, Transacted done) implements Result {}

  /** The transaction was given up before; it did nothing, and never will. */
  record GivenUp() implements Result {}

  /** Another transaction holds what the command concerns; it did nothing, and is to be repeated. */
  record Locked() implements Result {}

  /** A session was registered. */
  record Done() implements Result {}
}
