package dev.quoin.kv.consensus.eventual;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.UnsafeBytes;
import dev.quoin.kv.consensus.peer.Kind;
import dev.quoin.kv.consensus.peer.PeerCalls;
import dev.quoin.kv.core.state.Cell;
import dev.quoin.kv.core.state.ContentPages.Page;
import dev.quoin.kv.core.state.ContentPages.Place;
import dev.quoin.kv.core.state.ContentPages.Summary;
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
 * What replicas of eventual shards ask of each other, and how it is answered. Each message is a
 * byte of format and its fields, as {@link BinaryWriter} puts them. Thread-safe.
 */
public final class EventualCalls {
  private static final int FORMAT = 1;
  private static final int MAX_KEY_BYTES = 1 << 20;
  private static final int MAX_SUMS_BYTES = 1 << 20;
  private static final int MAX_KNOWN_BYTES = 1 << 20;

  /**
   * Whether two replicas have the same.
   *
   * @param epoch the epoch of the catalog that the other one goes by
   * @param time the hybrid time there, when it answered
   * @param sums what its entries add up to in each part; null if they have the same
   */
  @SuppressWarnings("ArrayRecordComponent") // Nobody asks whether two are equal.
  record Comparison(long epoch, long time, long @Nullable [] sums) {}

  /** Answers a request by a replica that is here. */
  private interface Verb {
    CompletableFuture<Bytes> serve(EventualReplica replica, BinaryReader in, String from);
  }

  private final PeerCalls calls;
  private final LongFunction<@Nullable EventualReplica> replicas;
  private final Executor reading;

  /**
   * Makes the calls, and serves those of others.
   *
   * @param replicas finds the replica of a group on this node, or null
   * @param reading runs what may block on the disk
   */
  public EventualCalls(
      PeerCalls calls, LongFunction<@Nullable EventualReplica> replicas, Executor reading) {
    this.calls = calls;
    this.replicas = replicas;
    this.reading = reading;
  }

  private static BinaryWriter request(long group, long epoch) {
    return new BinaryWriter().octet(FORMAT).number(group).number(epoch);
  }

  /** Has another replica take writes in, durably. */
  CompletableFuture<Void> store(
      String node, long group, long epoch, List<Cell> cells, long deadlineNanos) {
    BinaryWriter request = request(group, epoch);
    CellCodec.write(cells, request);
    return calls.call(node, Kind.STORE, request.finish(), deadlineNanos).thenApply(done -> null);
  }

  /** Finds the newest writes of some keys that another replica has; null for a key without any. */
  CompletableFuture<List<@Nullable Cell>> find(
      String node, long group, long epoch, int keyspace, List<Bytes> keys, long deadlineNanos) {
    BinaryWriter request = request(group, epoch).number(keyspace).number(keys.size());
    keys.forEach(request::bytes);
    return calls
        .call(node, Kind.FIND, request.finish(), deadlineNanos)
        .thenApply(
            answer -> {
              BinaryReader in = new BinaryReader(answer, "newest writes");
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

  /** Tells another node of writes, by group; what becomes of them is not told. */
  CompletableFuture<Bytes> tell(String node, Map<Long, List<Cell>> writes, long deadlineNanos) {
    BinaryWriter request = new BinaryWriter().octet(FORMAT).number(writes.size());
    request.reserve(writes.values().stream().mapToInt(CellCodec::mostBytes).sum());
    writes.forEach((group, cells) -> CellCodec.write(cells, request.number(group)));
    return calls.call(node, Kind.TELL, request.finish(), deadlineNanos);
  }

  /**
   * Asks another replica whether it has the same.
   *
   * @param total what all sums here come to
   * @param heard up to which of its hybrid times this one has heard of everything
   */
  CompletableFuture<Comparison> compare(
      String node, long group, long epoch, long total, long heard, long deadlineNanos) {
    Bytes request = request(group, epoch).number(total).number(heard).finish();
    return calls
        .call(node, Kind.COMPARE, request, deadlineNanos)
        .thenApply(
            answer -> {
              BinaryReader in = new BinaryReader(answer, "comparison");
              in.format(FORMAT);
              long itsEpoch = in.number();
              long time = in.number();
              Bytes sums = in.optional("sums", MAX_SUMS_BYTES);
              in.end();
              return new Comparison(itsEpoch, time, sums == null ? null : longs(sums));
            });
  }

  /** Asks another replica for writes that it has and a summary has not. */
  CompletableFuture<Page> missing(
      String node,
      long group,
      long epoch,
      Summary summary,
      BitSet buckets,
      long salt,
      int most,
      long deadlineNanos) {
    BinaryWriter request = request(group, epoch);
    place(summary.from(), request);
    Place to = summary.to();
    request.number(to == null ? 0 : 1);
    if (to != null) {
      place(to, request);
    }
    request.bytes(bytes(summary.known())).bytes(UnsafeBytes.wrap(buckets.toByteArray()));
    return calls
        .call(node, Kind.MISSING, request.number(salt).number(most).finish(), deadlineNanos)
        .thenApply(
            answer -> {
              BinaryReader in = new BinaryReader(answer, "missing writes");
              in.format(FORMAT);
              Place next = in.flag("more") ? place(in) : null;
              List<Cell> cells = CellCodec.read(in);
              in.end();
              return new Page(cells, next);
            });
  }

  private static void place(Place place, BinaryWriter out) {
    out.number(place.keyspace()).bytes(place.key());
  }

  private static Place place(BinaryReader in) {
    return new Place(in.number("keyspace", 0, Integer.MAX_VALUE), in.bytes("key", MAX_KEY_BYTES));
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

  /**
   * Serves others from now on.
   *
   * @param repair is told up to when others have heard
   * @param clock takes note of the times of writes
   */
  void serve(Repair repair, Stamps clock) {
    serve(
        Kind.STORE,
        (replica, in, from) -> {
          List<Cell> cells = CellCodec.read(in);
          clock.observe(cells);
          return replica.store(cells).thenApply(done -> Bytes.EMPTY);
        });
    serve(
        Kind.FIND,
        (replica, in, from) -> {
          int keyspace = in.number("keyspace", 1, Integer.MAX_VALUE);
          BinaryWriter out = new BinaryWriter().octet(FORMAT);
          for (int left = in.number("keys", 0, in.remaining()); left > 0; left--) {
            Cell found = replica.store().find(keyspace, in.bytes("key", MAX_KEY_BYTES));
            out.optional(found == null ? null : found.stored());
          }
          return CompletableFuture.completedFuture(out.finish());
        });
    serve(
        Kind.COMPARE,
        (replica, in, from) -> {
          long total = in.number();
          repair.heard(replica, from, in.number());
          long[] sums = replica.store().pages().sums();
          if (sums == null) {
            repair.sumUp(replica);
            throw KvException.notApplied(
                ErrorCode.UNAVAILABLE,
                "group " + replica.group() + ": what is here has yet to be added up");
          }
          boolean isSame = total == Repair.total(sums);
          BinaryWriter out = new BinaryWriter().octet(FORMAT);
          out.number(replica.configuration().epoch()).number(clock.now());
          return CompletableFuture.completedFuture(
              out.optional(isSame ? null : bytes(sums)).finish());
        });
    serve(Kind.MISSING, (replica, in, from) -> missing(replica, in, clock.wall()));
    calls.serve(Kind.TELL, (from, input) -> told(input, clock));
  }

  private static CompletableFuture<Bytes> missing(
      EventualReplica replica, BinaryReader in, long now) {
    Place from = place(in);
    Place to = in.flag("end") ? place(in) : null;
    Bytes known = in.bytes("known", MAX_KNOWN_BYTES);
    List<Integer> numbers = new ArrayList<>();
    for (ByteBuffer left = known.asByteBuffer(); left.remaining() >= Integer.BYTES; ) {
      numbers.add(left.getInt());
    }
    BitSet buckets = BitSet.valueOf(in.bytes("buckets", MAX_KNOWN_BYTES).toByteArray());
    long salt = in.number();
    int most = in.number("bytes", 1, PeerCalls.MAX_BYTES);
    Page page =
        replica.store().pages().missing(new Summary(from, to, numbers), buckets, salt, now, most);
    BinaryWriter out = new BinaryWriter().octet(FORMAT);
    Place next = page.next();
    out.number(next == null ? 0 : 1);
    if (next != null) {
      place(next, out);
    }
    CellCodec.write(page.cells(), out);
    return CompletableFuture.completedFuture(out.finish());
  }

  private CompletableFuture<Bytes> told(Bytes input, Stamps clock) {
    BinaryReader in = new BinaryReader(input, "writes of shards");
    in.format(FORMAT);
    for (int left = in.number("groups", 0, in.remaining()); left > 0; left--) {
      EventualReplica replica = replicas.apply(in.number());
      List<Cell> cells = CellCodec.read(in);
      clock.observe(cells);
      if (replica != null) {
        var unused = replica.store(cells);
      }
    }
    return CompletableFuture.completedFuture(Bytes.EMPTY);
  }

  /** Whoever goes by earlier members could have a majority of them that is none any more. */
  private void serve(int kind, Verb verb) {
    calls.serve(
        kind,
        (from, input) -> {
          BinaryReader in = new BinaryReader(input, "request to a shard");
          in.format(FORMAT);
          long group = in.number();
          long epoch = in.number();
          EventualReplica replica = replicas.apply(group);
          if (replica == null || epoch < replica.configuration().since()) {
            throw KvException.notApplied(
                ErrorCode.UNAVAILABLE,
                replica == null
                    ? "there is no replica of group " + group + " here"
                    : "group %s has had other members since epoch %s (expected: >= that, not %s)"
                        .formatted(group, replica.configuration().since(), epoch));
          }
          return kind == Kind.STORE
              ? verb.serve(replica, in, from)
              : CompletableFuture.completedFuture(in)
                  .thenComposeAsync(request -> verb.serve(replica, request, from), reading);
        });
  }
}
