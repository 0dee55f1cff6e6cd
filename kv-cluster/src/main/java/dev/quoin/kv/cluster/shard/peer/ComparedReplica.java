package dev.quoin.kv.cluster.shard.peer;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cluster.shard.snapshot.Provenance;
import dev.quoin.kv.cluster.shard.state.ContentPages.Position;
import dev.quoin.kv.cluster.shard.state.FrozenState.Digest;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A local or remote Raft replica that takes part in comparisons. Futures fail with KvExceptions.
 */
public interface ComparedReplica {
  /**
   * A request for the digest of one range.
   *
   * @param index the log index at which to compute it, or 0 to ask only for the commit index
   */
  record Request(long index, Position from) {
    Bytes encode() {
      return write(new BinaryWriter().number(index), from).finish();
    }

    static Request decode(Bytes input) {
      BinaryReader in = new BinaryReader(input, "digest request");
      return new Request(in.number(), readPosition(in));
    }
  }

  /**
   * The reply to a request.
   *
   * @param digest null if the replica had passed the index, or did not reach it in time
   */
  record Reply(long commitIndex, @Nullable Digest digest) {
    Bytes encode() {
      BinaryWriter out = new BinaryWriter().number(commitIndex).flag(digest != null);
      if (digest != null) {
        Position next = digest.next();
        out.number(digest.checksum()).number(digest.bytes()).flag(next != null);
        if (next != null) {
          write(out, next);
        }
      }
      return out.finish();
    }

    static Reply decode(Bytes input) {
      BinaryReader in = new BinaryReader(input, "digest");
      return new Reply(
          in.number(),
          in.flag("digest")
              ? new Digest(in.number(), in.number(), in.flag("next") ? readPosition(in) : null)
              : null);
    }
  }

  /**
   * What a comparison has found about one replica.
   *
   * @param engine the {@link Provenance#engine} that was compared
   * @param isConfirmed whether a majority agrees with it; otherwise it is in dispute
   */
  record Finding(long engine, boolean isConfirmed) {
    Bytes encode() {
      return new BinaryWriter().number(engine).flag(isConfirmed).finish();
    }

    static Finding decode(Bytes input) {
      BinaryReader in = new BinaryReader(input, "result of a comparison");
      return new Finding(in.number(), in.flag("confirmed"));
    }
  }

  /** Returns where the replica's data came from. */
  CompletableFuture<Provenance> provenance();

  /** Stores a finding with the replica's engine, unless that has been replaced meanwhile. */
  CompletableFuture<Void> record(Finding finding);

  /** Computes a digest. Fails with UNAVAILABLE unless the replica is healthy. */
  CompletableFuture<Reply> digest(Request request);

  /**
   * Has the replica rebuilt, because it differs from the majority. Fails with UNAVAILABLE unless a
   * healthy majority exists without it.
   */
  CompletableFuture<Void> rebuild();

  private static BinaryWriter write(BinaryWriter out, Position position) {
    return out.number(position.keyspace()).bytes(position.key());
  }

  private static Position readPosition(BinaryReader in) {
    return new Position(
        in.number("keyspace", 0, Integer.MAX_VALUE), in.bytes("key", PeerCalls.MAX_BYTES));
  }
}
