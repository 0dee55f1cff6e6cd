package dev.quoin.kv.cluster.membership;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.consensus.NodeId;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The identity of a node, as stored in its directory. Immutable.
 *
 * @param disk a random nonzero id, chosen when the directory was empty
 * @param clusterId the id of its cluster, or empty if it has not found one yet
 * @param incarnation how many times the node has started with an empty directory, from 1; 0 until
 *     the catalog has assigned it
 * @param founding the founding record, or null if the node joined later
 */
public record NodeIdentity(
    String node, long disk, String clusterId, int incarnation, @Nullable FoundingRecord founding) {
  private static final Bytes KEY = Bytes.utf8("node");
  private static final int MAX_TEXT_BYTES = 255;

  public static NodeIdentity fresh(String node, long disk) {
    return new NodeIdentity(node, disk, "", 0, null);
  }

  /** Returns this identity as a founder of a cluster. */
  public NodeIdentity asFounder(FoundingRecord agreed) {
    return new NodeIdentity(node, disk, agreed.clusterId(), 1, agreed);
  }

  /** Returns this identity as a node that is joining a cluster and has no incarnation yet. */
  public NodeIdentity asJoiner(String cluster) {
    return new NodeIdentity(node, disk, cluster, 0, null);
  }

  public NodeIdentity incarnation(int number) {
    return new NodeIdentity(node, disk, clusterId, number, founding);
  }

  public boolean isMember() {
    return incarnation != 0;
  }

  public NodeId id() {
    return new NodeId(node + "#" + incarnation);
  }

  Bytes encode() {
    BinaryWriter out = new BinaryWriter().text(node).number(disk);
    out.text(clusterId).number(incarnation).number(founding == null ? 0 : 1);
    if (founding != null) {
      founding.encode(out);
    }
    Bytes fields = out.finish();
    return MetaRecord.seal(KEY, ByteBuffer.allocate(fields.length()).put(fields.asByteBuffer()));
  }

  /** Decodes an identity, or throws DAMAGED, INVALID_ARGUMENT or FORMAT_TOO_NEW. */
  static NodeIdentity decode(Bytes record) {
    BinaryReader in = new BinaryReader(Bytes.copyOf(MetaRecord.open(KEY, record)), "node identity");
    NodeIdentity identity =
        new NodeIdentity(
            in.text("name", MAX_TEXT_BYTES),
            in.number(),
            in.text("cluster", MAX_TEXT_BYTES),
            in.number("incarnation", 0, Integer.MAX_VALUE),
            in.flag("founder") ? FoundingRecord.decode(in) : null);
    in.end();
    return identity;
  }
}
