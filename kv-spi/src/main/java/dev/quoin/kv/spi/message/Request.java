package dev.quoin.kv.spi.message;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a client asks of a node. Immutable. Keyspaces go by their name. A put if absent and a
 * compare-and-set are puts with a condition.
 *
 * <p>Each says which {@link Response} answers it. Any request may be answered by a failure instead,
 * which transports carry as a {@link dev.quoin.kv.KvException}.
 */
public sealed interface Request {
  /** Returns whether carrying it out may change something. */
  default boolean isWrite() {
    return false;
  }

  /** Returns whether doing it twice comes to the same as doing it once, without a session too. */
  default boolean isRepeatable() {
    return !isWrite();
  }

  /** Returns whether it makes the keyspace that it is for, where there is none yet. */
  default boolean makesKeyspace() {
    return false;
  }

  /** Returns the name of the keyspace whose entries this is for, or null if it is for none. */
  default @Nullable String keyspace() {
    return null;
  }

  /**
   * Returns the key that this is for, or the first one of a batch, whose keys have one route; null
   * if it is for several, for a range, or for none.
   */
  default @Nullable Bytes key() {
    return null;
  }

  /** Returns the range of keys that this is for, or null if it is for none. */
  default @Nullable KeyRange range() {
    return null;
  }

  /** Returns the consistency a read asks for; null for the keyspace's own, or if it has none. */
  default @Nullable Consistency consistency() {
    return null;
  }

  /** Returns whether nodes of the first release do not know it; wires then refuse it to them. */
  default boolean needsUpdates() {
    return Feature.UPDATES.isNeededBy(this);
  }

  /** Returns whether nodes before the release with transactions do not know it. */
  default boolean needsTransactions() {
    return Feature.TRANSACTIONS.isNeededBy(this);
  }

  /** Returns whether nodes before the release with eventual pools do not know it. */
  default boolean needsEventualPools() {
    return Feature.EVENTUAL_POOLS.isNeededBy(this);
  }

  /** Returns whether nodes before the release with {@link Edit.Lease} do not know it. */
  default boolean needsLeases() {
    return Feature.LEASES.isNeededBy(this);
  }

  /** Returns how many bytes its keys and values have. */
  default long bytes() {
    KeyRange range = range();
    return range == null ? length(key()) : length(range.from()) + length(range.to());
  }

  private static long length(@Nullable Bytes bytes) {
    return bytes == null ? 0 : bytes.length();
  }

  /** What may change something. */
  sealed interface Write extends Request {
    @Override
    default boolean isWrite() {
      return true;
    }
  }

  /** Asks whether somebody is there; answered by {@link Response.Done}. */
  record Ping() implements Request {}

  /** Asks what the node says of itself; answered by {@link Response.Described}. */
  record Describe() implements Request {}

  /** Asks for the names of the keyspaces; answered by {@link Response.Names}. */
  record ListKeyspaces() implements Request {}

  /**
   * Registers a session, under a number its client drew at random; doing so again changes nothing.
   * Answered by {@link Response.Done}, when the session has survived what writes survive.
   *
   * @param session the number, not 0
   */
  record OpenSession(long session) implements Write {
    @Override
    public boolean isRepeatable() {
      return true;
    }
  }

  /**
   * Reads one entry; answered by {@link Response.Found}.
   *
   * @param keyspace the name of the keyspace
   * @param key the key
   * @param options how to read
   */
  record Get(String keyspace, Bytes key, ReadOptions options) implements Request {
    @Override
    public @Nullable Consistency consistency() {
      return options.consistency();
    }
  }

  /**
   * Reads several entries; answered by {@link Response.Entries} with those that have a value, in
   * the order of the keys.
   *
   * @param keyspace the name of the keyspace
   * @param keys the keys
   * @param options how to read
   */
  record GetAll(String keyspace, List<Bytes> keys, ReadOptions options) implements Request {
    /** Keeps a copy of the keys. */
    public GetAll {
      keys = List.copyOf(keys);
    }

    @Override
    public @Nullable Consistency consistency() {
      return options.consistency();
    }

    @Override
    public long bytes() {
      return keys.stream().mapToLong(Bytes::length).sum();
    }
  }

  /**
   * Writes a value if its condition holds; answered by {@link Response.Written}, or by {@link
   * Response.ConditionFailed}.
   *
   * @param keyspace the name of the keyspace
   * @param key the key
   * @param value the value
   * @param options the condition
   */
  record Put(String keyspace, Bytes key, Bytes value, PutOptions options) implements Write {
    @Override
    public boolean makesKeyspace() {
      return true;
    }

    @Override
    public long bytes() {
      return (long) key.length() + value.length();
    }
  }

  /**
   * Asks when an entry expires; answered by {@link Response.Lifetime}.
   *
   * @param keyspace the name of the keyspace
   * @param key the key
   * @param options how to read
   */
  record GetExpiry(String keyspace, Bytes key, ReadOptions options) implements Request {
    @Override
    public @Nullable Consistency consistency() {
      return options.consistency();
    }
  }

  /**
   * Changes an entry from what it is; answered by {@link Response.Updated}.
   *
   * @param keyspace the name of the keyspace
   * @param key the key
   * @param edit what is done to it
   */
  record Update(String keyspace, Bytes key, Edit edit) implements Write {
    /** What only changes what is there makes none. */
    @Override
    public boolean makesKeyspace() {
      return edit instanceof Edit.Lease lease ? lease.starts() : !(edit instanceof Edit.Expire);
    }

    @Override
    public long bytes() {
      return (long) key.length()
          + (edit instanceof Edit.Append append ? append.suffix().length() : 0);
    }
  }

  /**
   * Removes an entry if its condition holds; answered by {@link Response.Counted} with 1 or 0, or
   * by {@link Response.ConditionFailed}.
   *
   * @param keyspace the name of the keyspace
   * @param key the key
   * @param options the condition
   */
  record Delete(String keyspace, Bytes key, DeleteOptions options) implements Write {}

  /**
   * Removes the first entries of a range, in one atomic step; answered by {@link Response.Removed},
   * which says whether there are more.
   *
   * @param keyspace the name of the keyspace
   * @param range the range
   */
  record DeleteRange(String keyspace, KeyRange range) implements Write {}

  /**
   * Writes and removes several entries together; answered by {@link Response.Written}.
   *
   * @param keyspace the name of the keyspace
   * @param batch the writes
   */
  record Batch(String keyspace, dev.quoin.kv.Batch batch) implements Write {
    @Override
    public boolean makesKeyspace() {
      return true;
    }

    @Override
    public @Nullable Bytes key() {
      return batch.writes().isEmpty() ? null : batch.writes().get(0).key();
    }

    @Override
    public long bytes() {
      long bytes = 0;
      for (dev.quoin.kv.Batch.Write write : batch.writes()) {
        bytes += write.key().length();
        bytes += write instanceof dev.quoin.kv.Batch.Put put ? put.value().length() : 0;
      }
      return bytes;
    }
  }

  /**
   * Reads a range in order; answered by a stream of {@link Response.Page}s, of which the last says
   * whether there is more.
   *
   * @param keyspace the name of the keyspace
   * @param scan what to read, in pages of what size
   * @param pages how many pages at most: 1 for one page, or {@link #ALL_PAGES}
   */
  record Scan(String keyspace, dev.quoin.kv.Scan scan, int pages) implements Request {
    /** As many pages as there are. */
    public static final int ALL_PAGES = Integer.MAX_VALUE;

    /** Refuses a number of pages that is not positive with an IllegalArgumentException. */
    public Scan {
      if (pages < 1) {
        throw new IllegalArgumentException("pages: " + pages + " (expected: >= 1)");
      }
    }

    @Override
    public KeyRange range() {
      return scan.range();
    }

    @Override
    public @Nullable Consistency consistency() {
      return scan.readOptions().consistency();
    }
  }

  /**
   * Counts the entries of a range; answered by {@link Response.Counted}.
   *
   * @param keyspace the name of the keyspace
   * @param range the range
   */
  record Count(String keyspace, KeyRange range) implements Request {}

  /**
   * Asks what has changed in a range; answered by {@link Response.Changes}, as soon as there is
   * something, or once the time is up. Whoever watches asks again, from where the answer ends.
   *
   * @param keyspace the name of the keyspace
   * @param range the range
   * @param token a {@link dev.quoin.kv.spi.watch.WatchToken} in its binary form, after which it
   *     begins; empty to begin now, which is answered at once
   * @param previous whether to tell the values there were before
   * @param waitMillis how long to wait for a change
   */
  record Watch(String keyspace, KeyRange range, Bytes token, boolean previous, int waitMillis)
      implements Request {
    /** Nobody is waited for longer, who may have gone meanwhile. */
    private static final long MAX_MILLIS = 30_000;

    /** Returns the same, which waits so long at most that its answer comes in time. */
    public Watch within(long nanosLeft) {
      long most = Math.min(MAX_MILLIS, nanosLeft / 1_000_000 / 8 * 7);
      return new Watch(
          keyspace, range, token, previous, (int) Math.max(0, Math.min(waitMillis, most)));
    }
  }

  /**
   * Asks where everything lives; answered by {@link Response.Mapped}, or by {@link Response.Done}
   * if the caller knows the latest epoch. UNSUPPORTED where a node is its own store.
   *
   * @param epoch the epoch of the map the caller has, or 0
   */
  record GetShardMap(long epoch) implements Request {}

  /** Asks how the whole is doing; answered by {@link Response.Told}. Clients' wires have it not. */
  record GetOverview() implements Request {}

  /** Reads for a backup; answered by {@link Response.Exported}. Transports do not look inside. */
  record Export(Bytes call) implements Request {}

  /** Asks for the replicas on this node; answered by {@link Response.Replicas}. */
  record ListReplicas() implements Request {}

  /**
   * Makes a pool of shards over all nodes; answered as {@link CreateKeyspace}.
   *
   * @param name its name
   * @param mode how the replicas of a shard agree
   * @param shards how many shards it has; 0 for as many as the first one
   * @param engine the engine of its replicas, or empty for that of the nodes
   */
  record CreatePool(String name, PoolMode mode, int shards, String engine) implements Write {}

  /**
   * Makes a keyspace, which this node knows when it is answered, by {@link Response.Done}. The
   * others do soon; whoever goes by a later map than theirs is told to try again until then.
   *
   * @param name its name
   * @param pool the name of its pool, or empty for the first one
   * @param rule which part of a key is its route
   */
  record CreateKeyspace(String name, String pool, RouteRule rule) implements Write {}

  /**
   * Drops a keyspace with all its entries; answered by {@link Response.Done}.
   *
   * @param name its name
   */
  record DropKeyspace(String name) implements Write {}

  /** What is to become of a node of a cluster. The order is stable. */
  enum NodeChange {
    /** It is to hold replicas. */
    ADD,
    /** Its replicas are to go elsewhere. */
    DRAIN,
    /** It is to be forgotten; it must hold no replica any more. */
    REMOVE
  }

  /**
   * Decides what is to become of a node; answered by {@link Response.Done} when that is written
   * down. Replicas move afterwards.
   *
   * @param node its name
   * @param change the decision
   * @param force to drain it even if groups then have fewer copies than they should
   */
  record ChangeNode(String node, NodeChange change, boolean force) implements Write {
    @Override
    public boolean isRepeatable() {
      return true;
    }
  }

  /**
   * Has the cluster use what only its newest nodes understand, once all its nodes do; no older node
   * can join it from then on. Answered by {@link Response.Done}.
   */
  record FinishUpgrade() implements Write {
    @Override
    public boolean isRepeatable() {
      return true;
    }
  }

  /**
   * Does some things if all checks hold, and others if not, all of it at one moment; answered by
   * {@link Response.Transacted}. Its keyspace and key are those of its first part.
   *
   * @param checks what must hold
   * @param then what is done if it does, in order: gets, puts, updates and deletes without
   *     conditions, of which later ones see what earlier ones have done
   * @param otherwise what is done if not
   */
  record Transact(List<Check> checks, List<Request> then, List<Request> otherwise)
      implements Write {
    /** About what a check takes. */
    private static final long CHECK_BYTES = 64;

    /** Keeps copies; refuses what cannot be part of it with an IllegalArgumentException. */
    public Transact {
      checks = List.copyOf(checks);
      then = List.copyOf(then);
      otherwise = List.copyOf(otherwise);
      if (checks.isEmpty() && then.isEmpty()) {
        throw new IllegalArgumentException("a transaction of nothing (expected: some part)");
      }
      then.forEach(Transact::checkPart);
      otherwise.forEach(Transact::checkPart);
    }

    private static void checkPart(Request part) {
      if (!mayHave(part)) {
        throw new IllegalArgumentException(
            "request: %s (expected: Get, Put, Update or Delete, without a condition)"
                .formatted(part.getClass().getSimpleName()));
      }
    }

    private static boolean mayHave(Request part) {
      return switch (RequestType.of(part)) {
        case GET, UPDATE -> true;
        case PUT -> {
          PutOptions options = ((Put) part).options();
          yield options.equals(PutOptions.ALWAYS.expires(options.expiry()));
        }
        case DELETE -> ((Delete) part).options().equals(DeleteOptions.ALWAYS);
        default -> false;
      };
    }

    /** Returns all that it may do. */
    public List<Request> parts() {
      return otherwise.isEmpty() ? then : Stream.concat(then.stream(), otherwise.stream()).toList();
    }

    @Override
    public String keyspace() {
      return then.isEmpty() ? checks.get(0).keyspace() : String.valueOf(then.get(0).keyspace());
    }

    @Override
    public @Nullable Bytes key() {
      if (!then.isEmpty()) {
        return then.get(0).key();
      }
      return checks.get(0) instanceof Check.Unchanged one ? one.key() : null;
    }

    @Override
    public long bytes() {
      return parts().stream().mapToLong(Request::bytes).sum() + CHECK_BYTES * checks.size();
    }
  }

  /**
   * Several requests that travel together and have nothing else to do with each other: each is
   * carried out for itself, in any order. Answered by {@link Response.Many}, in their order, with
   * {@link Response.Failed} for those that failed. Of the writes among them the first has the
   * sequence that the context says, each further one the next.
   *
   * @param requests the requests: gets, puts, updates and deletes only
   */
  record Many(List<Request> requests) implements Request {
    /** Keeps a copy; refuses what cannot be part of it with an IllegalArgumentException. */
    public Many {
      requests = List.copyOf(requests);
      for (Request request : requests) {
        if (!mayHave(request)) {
          throw new IllegalArgumentException(
              "request: "
                  + request.getClass().getSimpleName()
                  + " (expected: Get, Put, Update or Delete, as a part of Many)");
        }
      }
    }

    /** Returns whether a request may travel with others. */
    public static boolean mayHave(Request request) {
      return switch (RequestType.of(request)) {
        case GET, PUT, UPDATE, DELETE -> true;
        default -> false;
      };
    }

    @Override
    public boolean isWrite() {
      return requests.stream().anyMatch(Request::isWrite);
    }

    @Override
    public long bytes() {
      return requests.stream().mapToLong(Request::bytes).sum();
    }
  }
}
