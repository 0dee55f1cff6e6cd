package dev.quoin.kv.core.command;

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

/** What became of a command. Immutable. */
public sealed interface Result {
  /**
   * Returns the answer to the request that was carried out as a command with this result.
   *
   * @throws KvException if it was refused
   */
  default Response toResponse(Request request) {
    if (this instanceof Written written) {
      return new Response.Written(written.version());
    } else if (this instanceof Updated updated) {
      return new Response.Updated(updated.version(), updated.number());
    } else if (this instanceof Deleted deleted) {
      return request instanceof Request.DeleteRange
          ? new Response.Removed(deleted.count(), deleted.more())
          : new Response.Counted(deleted.count());
    } else if (this instanceof ConditionFailed failed) {
      return new Response.ConditionFailed(failed.found());
    } else if (this instanceof Transacted transacted && request instanceof Request.Transact all) {
      return transacted.toAnswer(all);
    } else if (this instanceof Found found) {
      return found.entry() == null ? Response.Found.NOTHING : new Response.Found(found.entry());
    } else if (this instanceof Refused refused) {
      throw refused.toException();
    }
    return Response.Done.INSTANCE;
  }

  /**
   * It wrote.
   *
   * @param version the version of every entry it wrote
   */
  record Written(Version version) implements Result {}

  /**
   * It changed an entry from what it was, or left it as it is.
   *
   * @param version the version the entry has now, or null if it was left as it is
   * @param number the sum or the length, where the command has one
   */
  record Updated(@Nullable Version version, long number) implements Result {}

  /**
   * It removed.
   *
   * @param count how many entries, or sessions, there were
   * @param more whether there were more than the limit
   */
  record Deleted(long count, boolean more) implements Result {}

  /**
   * Its condition did not hold, so it did nothing.
   *
   * @param found the version of the entry, or null if there is none
   */
  record ConditionFailed(@Nullable Version found) implements Result {}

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
  record Found(@Nullable Entry entry) implements Result {}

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
