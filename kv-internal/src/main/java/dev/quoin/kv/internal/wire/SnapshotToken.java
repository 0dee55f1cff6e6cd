package dev.quoin.kv.internal.wire;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a node needs to find a snapshot again. The client keeps it, so that any node can serve the
 * next read. It grants nothing: a snapshot belongs to its user, and each read is authorized.
 *
 * @param node the node that took the snapshot and probably holds most of it; empty if standalone
 * @param high with {@code low}, the unique number of the snapshot
 * @param time the hybrid time that decides which entries have expired
 * @param keyspaces the number of each keyspace, or {@link #ABSENT}
 * @param map in a cluster, the encoded shard map of the snapshot. A shard's only replica is the
 *     node that holds its part
 */
public record SnapshotToken(
    String node, long high, long low, long time, Map<String, Integer> keyspaces, Bytes map) {
  /** The number of a keyspace that did not exist. */
  public static final int ABSENT = 0;

  private static final int FORMAT = 1;

  /** Precedes the token in a renewal. A node that does not know renewals rejects the format. */
  private static final Bytes RENEWAL = Bytes.copyOf(new byte[] {2});

  /**
   * Returns a request that makes a snapshot end unless it is renewed or read again soon. A snapshot
   * that is never renewed lasts for its whole lifetime.
   */
  public static Request.CloseSnapshot renewal(Bytes snapshot) {
    return new Request.CloseSnapshot(RENEWAL.concat(snapshot));
  }

  public static boolean isRenewal(Request.CloseSnapshot request) {
    return request.snapshot().startsWith(RENEWAL);
  }

  /** Returns the token of the snapshot to close or renew. */
  public static SnapshotToken of(Request.CloseSnapshot request) {
    Bytes bytes = request.snapshot();
    return decode(isRenewal(request) ? bytes.slice(RENEWAL.length(), bytes.length()) : bytes);
  }

  public Bytes encode() {
    BinaryWriter out = new BinaryWriter().octet(FORMAT).text(node).number(high).number(low);
    out.number(time).list(keyspaces.entrySet(), it -> out.text(it.getKey()).number(it.getValue()));
    return out.bytes(map).finish();
  }

  /** Throws INVALID_ARGUMENT if the input is malformed. */
  public static SnapshotToken decode(Bytes input) {
    BinaryReader in = new BinaryReader(input, "snapshot token");
    // A token lives no longer than its snapshot, so another format is not that of a later release.
    in.number("format", FORMAT, FORMAT);
    String node = in.text("node", in.remaining());
    long high = in.number();
    long low = in.number();
    long time = in.number();
    Map<String, Integer> keyspaces = new TreeMap<>();
    for (int left = in.number("keyspaces", 0, in.remaining()); left > 0; left--) {
      keyspaces.put(in.text("keyspace", in.remaining()), in.number("number", 0, Integer.MAX_VALUE));
    }
    Bytes map = in.bytes("map", in.remaining());
    in.end();
    return new SnapshotToken(node, high, low, time, keyspaces, map);
  }

  /**
   * Returns the keyspace to read, or null if it did not exist when the snapshot was taken.
   *
   * @param current the keyspace that has the name now, or null
   * @throws KvException INVALID_ARGUMENT if the snapshot does not include the keyspace; NOT_FOUND
   *     if it has been dropped
   */
  public @Nullable KeyspaceRoute find(String name, @Nullable KeyspaceRoute current) {
    Integer number = keyspaces.get(name);
    if (number == null) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "the snapshot has only the keyspaces %s; pass %s to read too"
              .formatted(keyspaces.keySet(), name));
    } else if (number == ABSENT) {
      return null;
    } else if (current == null || current.number() != number) {
      throw KvException.notApplied(
          ErrorCode.NOT_FOUND, "keyspace " + name + " was dropped after the snapshot was taken");
    }
    return current;
  }
}
