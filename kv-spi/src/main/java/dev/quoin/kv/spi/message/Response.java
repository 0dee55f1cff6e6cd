package dev.quoin.kv.spi.message;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.routing.ShardMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What a node answers. Immutable. {@link Request} says which one answers what. */
public sealed interface Response {
  /** It is done, and there is nothing more to say. */
  record Done() implements Response {
    /** The one there needs to be. */
    public static final Done INSTANCE = new Done();
  }

  /**
   * What the node says of itself, in the order in which it is to be shown.
   *
   * @param facts such as version, engine, uptime, by name
   */
  record Described(Map<String, String> facts) implements Response {
    /** Keeps a copy in the same order. */
    public Described {
      facts = java.util.Collections.unmodifiableMap(new java.util.LinkedHashMap<>(facts));
    }
  }

  /**
   * Names in order.
   *
   * @param names the names
   */
  record Names(List<String> names) implements Response {
    /** Keeps a copy. */
    public Names {
      names = List.copyOf(names);
    }
  }

  /**
   * The entry of a key.
   *
   * @param entry the entry, or null if the key has no value
   * @param expiresAtMillis when it expires, as {@link Lifetime#expiresAtMillis}, where the one who
   *     answers is the store itself; {@link #UNTOLD} behind a wire
   */
  record Found(@Nullable Entry entry, long expiresAtMillis) implements Response {
    /** It takes a {@link Request.GetExpiry} to know when the entry expires. */
    public static final long UNTOLD = -1;

    /** The key has no value. */
    public static final Found NOTHING = new Found(null);

    /** Makes that of somebody who cannot tell when the entry expires. */
    public Found(@Nullable Entry entry) {
      this(entry, UNTOLD);
    }
  }

  /**
   * When an entry expires.
   *
   * @param exists whether there is an entry
   * @param expiresAtMillis the millisecond since 1970 from which on it is absent, or 0 if it stays
   */
  record Lifetime(boolean exists, long expiresAtMillis) implements Response {
    /** There is no entry. */
    public static final Lifetime NOTHING = new Lifetime(false, 0);
  }

  /**
   * An entry was changed from what it was, or left as it is.
   *
   * @param version the version it has now, or null if it was left as it is
   * @param number the sum, for {@link Edit.Increment}; the length of the value, for {@link
   *     Edit.Append}; else 0
   */
  record Updated(@Nullable Version version, long number) implements Response {}

  /**
   * Several entries.
   *
   * @param entries the entries
   */
  record Entries(List<Entry> entries) implements Response {
    /** Keeps a copy. */
    public Entries {
      entries = List.copyOf(entries);
    }
  }

  /**
   * A part of a scan.
   *
   * @param entries entries in order, read from one point in time
   * @param more whether the scan has something left after them
   */
  record Page(List<Entry> entries, boolean more) implements Response {
    /** Keeps a copy. */
    public Page {
      entries = List.copyOf(entries);
    }
  }

  /**
   * What has changed in a range.
   *
   * @param keyspace the number of the keyspace, which is never given again; 0 while there is none
   *     of its name
   * @param parts those groups whose position is another one than before, or all at the beginning
   */
  record Changes(int keyspace, List<Part> parts) implements Response {
    /** Keeps a copy. */
    public Changes {
      parts = List.copyOf(parts);
    }

    /** Returns whether nothing has changed. */
    public boolean isEmpty() {
      return parts.stream().allMatch(part -> part.changes().isEmpty());
    }

    /**
     * What has changed in one group.
     *
     * @param group the number of the group
     * @param position up to where it was looked, above 0
     * @param changes the changes, in order
     */
    public record Part(long group, long position, List<Changed> changes) {
      /** Keeps a copy. */
      public Part {
        changes = List.copyOf(changes);
      }
    }
  }

  /**
   * A change of an entry.
   *
   * @param position where it is in the history of its group, above all before it
   * @param key the key
   * @param value the value that was written, or null if the entry was removed
   * @param version which write it was
   * @param millis when it happened, since 1970
   * @param previous the value there was before, if that was asked for and is known
   * @param isExpiry whether the entry was removed because its time was up
   */
  record Changed(
      long position,
      Bytes key,
      @Nullable Bytes value,
      Version version,
      long millis,
      @Nullable Bytes previous,
      boolean isExpiry) {
    /** Makes one of a write or a removal by somebody. */
    public Changed(
        long position,
        Bytes key,
        @Nullable Bytes value,
        Version version,
        long millis,
        @Nullable Bytes previous) {
      this(position, key, value, version, millis, previous, false);
    }

    /** Returns the same for somebody who has not asked for previous values. */
    public Changed withoutPrevious() {
      return previous == null
          ? this
          : new Changed(position, key, value, version, millis, null, isExpiry);
    }
  }

  /**
   * A transaction was carried out.
   *
   * @param failedCheck which check did not hold, from 0, so that the alternative was done; or
   *     {@link #SUCCEEDED}
   * @param responses one for each part that was done: {@link Found} for a get, {@link Done} for a
   *     put, {@link Counted} for a delete and {@link Updated}, without a version, for an update
   */
  record Transacted(int failedCheck, List<Response> responses) implements Response {
    /** All checks held. */
    public static final int SUCCEEDED = -1;

    /** Keeps a copy. */
    public Transacted {
      responses = List.copyOf(responses);
    }
  }

  /**
   * A write happened.
   *
   * @param version the version of what was written
   */
  record Written(Version version) implements Response {}

  /**
   * A condition did not hold, and nothing was changed.
   *
   * @param found the version that was met instead, or null if the key had no value
   */
  record ConditionFailed(@Nullable Version found) implements Response {
    /**
     * Returns the exception that tells of this.
     *
     * @param expected the version that was asked for, or null if the key was to have no value
     */
    public KvException toException(String keyspace, Bytes key, @Nullable Version expected) {
      return KvException.notApplied(
          ErrorCode.CONDITION_FAILED,
          "keyspace %s, key %s: %s (expected: %s)"
              .formatted(keyspace, key, state(found), state(expected)));
    }

    private static String state(@Nullable Version version) {
      return version == null ? "absent" : "version " + version;
    }
  }

  /**
   * How many entries there are, or were removed.
   *
   * @param count the number
   */
  record Counted(long count) implements Response {}

  /**
   * A step of the removal of a range.
   *
   * @param count how many entries were removed
   * @param more whether there are more
   */
  record Removed(long count, boolean more) implements Response {}

  /**
   * The answers of requests that travelled together.
   *
   * @param responses one for each request, in their order
   */
  record Many(List<Response> responses) implements Response {
    /** Keeps a copy. */
    public Many {
      responses = List.copyOf(responses);
    }
  }

  /**
   * Where everything lives.
   *
   * @param map the map, with the leaders that this node knows of
   */
  record Mapped(ShardMap map) implements Response {}

  /**
   * This node is not the one to ask, and nothing was done: the answer to a caller who goes by a map
   * and may ask again elsewhere. For others a node sends the request on itself. Within {@link Many}
   * it concerns one of the requests; of a stream it is the only answer.
   *
   * @param group the group that the request is for
   * @param leader the name of the node that leads it, or null if nobody is known to
   * @param epoch the epoch of the map this node goes by: one of a later map than the caller's says
   *     that he needs a new one
   */
  record Moved(long group, @Nullable String leader, long epoch) implements Response {}

  /**
   * An answer, and how far into the logs of its groups it has seen. Sent to those whose request
   * carried a read token, as an envelope of the whole answer or page; within {@link Many} there is
   * none.
   *
   * @param response the answer
   * @param token a {@link dev.quoin.kv.spi.routing.ReadToken} in its binary form: that of the
   *     request, merged with what the answer has seen, so that a client need only keep the latest
   */
  record Seen(Response response, Bytes token) implements Response {
    /** Refuses an envelope in an envelope with an IllegalArgumentException. */
    public Seen {
      if (response instanceof Seen) {
        throw new IllegalArgumentException("response: Seen in Seen (expected: an answer)");
      }
    }
  }

  /**
   * The replicas on one node.
   *
   * @param replicas one for each group, in the order of their numbers
   */
  record Replicas(List<ReplicaStatus> replicas) implements Response {
    /** Keeps a copy. */
    public Replicas {
      replicas = List.copyOf(replicas);
    }
  }

  /**
   * How the whole is doing.
   *
   * @param overview what there is to say
   */
  record Told(Overview overview) implements Response {}

  /** What a {@link Request.Export} has read. */
  record Exported(Bytes answer) implements Response {}

  /**
   * A failure, in the place of an answer.
   *
   * @param code why
   * @param outcome what may have happened
   * @param message for people
   */
  record Failed(ErrorCode code, Outcome outcome, String message) implements Response {
    /** Returns the failure that an exception tells of. */
    public static Failed of(KvException e) {
      return new Failed(e.code(), e.outcome(), String.valueOf(e.getMessage()));
    }

    /** Returns the exception that tells of this failure. */
    public KvException toException() {
      return new KvException(code, outcome, message);
    }
  }
}
