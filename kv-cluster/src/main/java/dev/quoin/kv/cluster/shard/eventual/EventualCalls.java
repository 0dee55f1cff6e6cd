package dev.quoin.kv.cluster.shard.eventual;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.cluster.shard.peer.Kind;
import dev.quoin.kv.cluster.shard.peer.PeerCalls;
import dev.quoin.kv.cluster.shard.state.Cell;
import dev.quoin.kv.cluster.shard.state.ContentDigest;
import dev.quoin.kv.cluster.shard.state.ContentPages.Page;
import dev.quoin.kv.cluster.shard.state.ContentPages.Position;
import dev.quoin.kv.cluster.shard.state.ContentPages.Scope;
import dev.quoin.kv.cluster.shard.state.ContentPages.Summary;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The client and server sides of the requests between eventual replicas. Each message is a format
 * byte followed by its fields, written by {@link BinaryWriter}. Thread-safe.
 */
public final class EventualCalls {
  private static final int FORMAT = 1;
  private static final int MAX_KEY_BYTES = 1 << 20;
  private static final int MAX_SUMS_BYTES = 1 << 20;
  private static final int MAX_KNOWN_BYTES = 1 << 20;

  // A constant's position in these lists is its number in messages.
  private static final List<PeerWriteFilter.Source> SOURCES =
      List.of(
          PeerWriteFilter.Source.QUORUM,
          PeerWriteFilter.Source.DELETION,
          PeerWriteFilter.Source.HANDOFF,
          PeerWriteFilter.Source.UNREPLICATED,
          PeerWriteFilter.Source.REBUILD,
          PeerWriteFilter.Source.READ_REPAIR);
  private static final List<Scope> SCOPES = List.of(Scope.ALL, Scope.HELD_KEYS, Scope.DELETIONS);

  /**
   * What a replica tells a peer when it compares digests.
   *
   * @param total its digest, combined over all buckets
   * @param fetchedUntil the peer's hybrid time up to which it has all of the peer's writes
   * @param deletedUntil the same for the peer's deletions of keys that it holds
   * @param knownRevision a revision of the peer from which it needs nothing more, or 0
   */
  record Progress(long total, long fetchedUntil, long deletedUntil, long knownRevision) {}

  /**
   * A peer's response to a digest comparison.
   *
   * @param epoch the peer's catalog epoch
   * @param time the peer's hybrid time when it responded
   * @param sums the peer's checksum of each bucket, or null if the digests match or the peer is at
   *     the known revision
   * @param revision the peer's revision
   * @param purgedUntil the hybrid time before which tombstones may have been purged
   */
  @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
  record Comparison(
      long epoch,
      long time,
      long @Nullable [] sums,
      long revision,
      long purgedUntil,
      boolean isFull,
      boolean isRefilling) {
    static final Comparison NONE = new Comparison(0, 0, null, 0, 0, false, false);
  }

  /** Serves one kind of request on a local replica. */
  private interface Handler {
    CompletableFuture<Bytes> serve(EventualReplica replica, BinaryReader in, String from);
  }

  private final PeerCalls calls;
  private final LongFunction<@Nullable EventualReplica> replicas;
  private final LongFunction<Executor> diskExecutors;

  /**
   * Creates the client side; {@link Repair} starts the server side. {@code replicas} returns a
   * local replica or null, and {@code diskExecutors} returns the executor for its blocking tasks.
   */
  public EventualCalls(
      PeerCalls calls,
      LongFunction<@Nullable EventualReplica> replicas,
      LongFunction<Executor> diskExecutors) {
    this.calls = calls;
    this.replicas = replicas;
    this.diskExecutors = diskExecutors;
  }

  private static BinaryWriter request(long group, long epoch) {
    return new BinaryWriter().octet(FORMAT).number(group).number(epoch);
  }

  /** Stores writes durably on another replica. */
  CompletableFuture<Void> store(
      String node,
      long group,
      long epoch,
      List<Cell> cells,
      PeerWriteFilter.Source source,
      long deadlineNanos) {
    BinaryWriter request = request(group, epoch);
    CellCodec.write(cells, request);
    request.number(SOURCES.indexOf(source));
    return calls.call(node, Kind.STORE, request.finish(), deadlineNanos).thenApply(done -> null);
  }

  /** Fetches another replica's newest write of each key, or null for a key that has none. */
  CompletableFuture<List<@Nullable Cell>> find(
      String node, long group, long epoch, int keyspace, List<Bytes> keys, long deadlineNanos) {
    BinaryWriter request = request(group, epoch).number(keyspace);
    request.list(keys, request::bytes);
    return calls
        .call(node, Kind.FIND, request.finish(), deadlineNanos)
        .thenApply(response -> {
          BinaryReader in = new BinaryReader(response, "quorum read response");
          in.format(FORMAT);
          List<@Nullable Cell> found = new ArrayList<>(keys.size());
          for (Bytes key : keys) {
            Bytes stored = in.optional("entry", PeerCalls.MAX_BYTES);
            Cell cell = stored == null ? null : new Cell(keyspace, key, stored);
            if (cell != null) {
              cell.header();
            }
            found.add(cell);
          }
          in.end();
          return found;
        });
  }

  /**
   * Pushes writes, keyed by group, to another node without waiting for them to be stored. Returns
   * the groups whose writes it has accepted.
   */
  CompletableFuture<List<Long>> push(
      String node, Map<Long, List<Cell>> writes, long deadlineNanos) {
    BinaryWriter request = new BinaryWriter().octet(FORMAT).number(writes.size());
    request.reserve(writes.values().stream().mapToInt(CellCodec::maxBytes).sum());
    writes.forEach((group, cells) -> CellCodec.write(cells, request.number(group)));
    return calls
        .call(node, Kind.PUSH_WRITES, request.finish(), deadlineNanos)
        .thenApply(response ->
            new BinaryReader(response, "push response").list("groups", BinaryReader::number));
  }

  /** Compares digests with another replica. */
  CompletableFuture<Comparison> compare(
      String node, long group, long epoch, Progress own, long deadlineNanos) {
    Bytes request =
        request(group, epoch)
            .number(own.total())
            .number(own.fetchedUntil())
            .number(own.deletedUntil())
            .number(own.knownRevision())
            .finish();
    return calls
        .call(node, Kind.COMPARE, request, deadlineNanos)
        .thenApply(response -> {
          BinaryReader in = new BinaryReader(response, "comparison");
          in.format(FORMAT);
          long peerEpoch = in.number();
          long time = in.number();
          Bytes sums = in.optional("sums", MAX_SUMS_BYTES);
          long[] remote = sums == null ? null : longs(sums);
          return new Comparison(
              peerEpoch,
              time,
              remote,
              in.number(),
              in.number(),
              in.flag("full"),
              in.flag("refilling"));
        });
  }

  /** Fetches a page of the writes that another replica has and {@code summary} does not list. */
  CompletableFuture<Page> missing(
      String node,
      long group,
      long epoch,
      Summary summary,
      BitSet buckets,
      long salt,
      int pageBytes,
      long deadlineNanos) {
    BinaryWriter request = request(group, epoch);
    position(summary.from(), request);
    optionalPosition(summary.to(), request);
    request.bytes(bytes(summary.known())).bytes(UnsafeBytes.wrap(buckets.toByteArray()));
    request.number(salt).number(pageBytes).number(SCOPES.indexOf(summary.scope()));
    return calls
        .call(node, Kind.MISSING, request.finish(), deadlineNanos)
        .thenApply(response -> {
          BinaryReader in = new BinaryReader(response, "anti-entropy page");
          in.format(FORMAT);
          Position next = in.flag("more") ? position(in) : null;
          List<Cell> cells = CellCodec.read(in);
          in.end();
          return new Page(cells, next);
        });
  }

  private static void position(Position position, BinaryWriter out) {
    out.number(position.keyspace()).bytes(position.key());
  }

  private static void optionalPosition(@Nullable Position position, BinaryWriter out) {
    out.flag(position != null);
    if (position != null) {
      position(position, out);
    }
  }

  private static Position position(BinaryReader in) {
    return new Position(
        in.number("keyspace", 0, Integer.MAX_VALUE), in.bytes("key", MAX_KEY_BYTES));
  }

  private static Bytes bytes(List<Integer> numbers) {
    ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES * numbers.size());
    numbers.forEach(bytes::putInt);
    return UnsafeBytes.wrap(bytes.array());
  }

  private static Bytes bytes(long[] numbers) {
    ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES * numbers.length);
    bytes.asLongBuffer().put(numbers);
    return UnsafeBytes.wrap(bytes.array());
  }

  private static long[] longs(Bytes bytes) {
    long[] numbers = new long[bytes.length() / Long.BYTES];
    bytes.asByteBuffer().asLongBuffer().get(numbers);
    return numbers;
  }

  /** Starts serving the requests of other replicas. */
  void serve(Repair repair, Stamps stamps) {
    serve(
        Kind.STORE,
        (replica, in, from) -> {
          List<Cell> cells = CellCodec.read(in);
          stamps.observe(cells);
          PeerWriteFilter.Source source = constant(in, "source", SOURCES);
          boolean isHandedOver =
              source == PeerWriteFilter.Source.HANDOFF || source == PeerWriteFilter.Source.REBUILD;
          return new PeerWriteFilter(replica, stamps, diskExecutors.apply(replica.group()))
              .store(cells, source, isHandedOver ? repair.completeUntil(replica) : 0)
              .thenApply(done -> Bytes.EMPTY);
        });
    serve(
        Kind.FIND,
        (replica, in, from) -> {
          int keyspace = in.number("keyspace", 1, Integer.MAX_VALUE);
          List<Bytes> keys = in.list("keys", each -> each.bytes("key", MAX_KEY_BYTES));
          return CompletableFuture.completedFuture(found(replica, keyspace, keys));
        });
    serve(
        Kind.COMPARE,
        (replica, in, from) ->
            CompletableFuture.completedFuture(compared(replica, in, from, repair, stamps)));
    serve(Kind.MISSING, (replica, in, from) -> missing(replica, in, stamps.wall()));
    calls.serve(Kind.PUSH_WRITES, (from, input) -> receivePush(input, stamps));
  }

  private static <E> E constant(BinaryReader in, String name, List<E> constants) {
    return constants.get(in.number(name, 0, constants.size() - 1));
  }

  private static Bytes compared(
      EventualReplica replica, BinaryReader in, String from, Repair repair, Stamps stamps) {
    Progress peer = new Progress(in.number(), in.number(), in.number(), in.number());
    repair.recordPeerProgress(replica, from, peer);
    // The requester takes equal sums as proof that it has all writes up to this time and revision.
    // Both are therefore read before the sums.
    long time = stamps.now();
    long revision = replica.revision();
    long[] sums = replica.store().pages().sums();
    KvException damage = replica.damage();
    if (damage != null && (sums == null || replica.isParked())) {
      throw KvException.notApplied(
          ErrorCode.DAMAGED, "the replica of group " + replica.group() + " is damaged", damage);
    } else if (sums == null) {
      throw Repair.lacksDigest(replica);
    }
    boolean needsNothing =
        peer.total() == ContentDigest.total(sums) || revision == peer.knownRevision();
    BinaryWriter out = new BinaryWriter().octet(FORMAT);
    out.number(replica.configuration().epoch()).number(time);
    out.optional(needsNothing ? null : bytes(sums));
    out.number(revision).number(replica.store().purgedUntil());
    out.flag(replica.isFull()).flag(replica.isRefilling());
    return out.finish();
  }

  private Bytes found(EventualReplica replica, int keyspace, List<Bytes> keys) {
    try (var memory = calls.workingMemory().reserve()) {
      List<@Nullable Cell> cells =
          replica.findAll(keyspace, keys, (count, bytes) -> memory.growTo(bytes));
      BinaryWriter out = new BinaryWriter().octet(FORMAT);
      cells.forEach(cell -> out.optional(cell == null ? null : cell.stored()));
      return out.finish();
    }
  }

  private static CompletableFuture<Bytes> missing(
      EventualReplica replica, BinaryReader in, long now) {
    Position from = position(in);
    Position to = in.flag("end") ? position(in) : null;
    Bytes known = in.bytes("known", MAX_KNOWN_BYTES);
    List<Integer> numbers = new ArrayList<>();
    for (ByteBuffer left = known.asByteBuffer(); left.remaining() >= Integer.BYTES; ) {
      numbers.add(left.getInt());
    }
    BitSet buckets = BitSet.valueOf(in.bytes("buckets", MAX_KNOWN_BYTES).toByteArray());
    long salt = in.number();
    int pageBytes = in.number("bytes", 1, PeerCalls.MAX_BYTES);
    Scope scope = constant(in, "scope", SCOPES);
    Summary summary = new Summary(from, to, numbers, scope);
    Page page =
        Repair.read(replica, pages -> pages.missing(summary, buckets, salt, now, pageBytes));
    BinaryWriter out = new BinaryWriter().octet(FORMAT);
    optionalPosition(page.next(), out);
    CellCodec.write(page.cells(), out);
    return CompletableFuture.completedFuture(out.finish());
  }

  private CompletableFuture<Bytes> receivePush(Bytes input, Stamps stamps) {
    BinaryReader in = new BinaryReader(input, "pushed write batch");
    in.format(FORMAT);
    List<Long> accepted = new ArrayList<>();
    for (int left = in.number("groups", 0, in.remaining()); left > 0; left--) {
      EventualReplica replica = replicas.apply(in.number());
      List<Cell> cells = CellCodec.read(in);
      stamps.observe(cells);
      if (replica != null
          && new PeerWriteFilter(replica, stamps, diskExecutors.apply(replica.group()))
              .storePushed(cells)) {
        accepted.add(replica.group());
      }
    }
    BinaryWriter out = new BinaryWriter();
    return CompletableFuture.completedFuture(out.list(accepted, out::number).finish());
  }

  /**
   * Registers a handler. Requests from before the last membership change are rejected, because
   * their sender might count an obsolete majority.
   */
  private void serve(int kind, Handler handler) {
    calls.serve(
        kind,
        (from, input) -> {
          BinaryReader in = new BinaryReader(input, "eventual shard request");
          in.format(FORMAT);
          long group = in.number();
          long epoch = in.number();
          EventualReplica replica = replicas.apply(group);
          if (replica == null || replica.isObsolete()) {
            throw KvException.notApplied(
                ErrorCode.UNAVAILABLE, "this node has no replica of group " + group);
          } else if (epoch < replica.configuration().since()) {
            throw KvException.notApplied(
                ErrorCode.UNAVAILABLE,
                "the members of group %s changed in epoch %s, but the request is from epoch %s"
                    .formatted(group, replica.configuration().since(), epoch));
          }
          return kind == Kind.STORE
              ? handler.serve(replica, in, from)
              : CompletableFuture.completedFuture(in)
                  .thenComposeAsync(
                      request -> handler.serve(replica, request, from), diskExecutors.apply(group));
        });
  }
}
