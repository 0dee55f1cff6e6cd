package dev.quoin.kv.consensus.cluster.membership;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.consensus.raft.codec.NodeId;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Who a node is, as it stands in its directory. Immutable.
 *
 * @param node its name
 * @param disk the number it drew when the directory was empty, not 0
 * @param clusterId the cluster it belongs to, or empty if it knows of none yet
 * @param incarnation how often it began with an empty directory, from 1; 0 if the cluster has not
 *     said it yet
 * @param founding what it has founded the cluster by, or null if it came later
 */
public record NodeIdentity(
    String node, long disk, String clusterId, int incarnation, @Nullable Founding founding) {
  private static final Bytes KEY = Bytes.utf8("node");
  private static final int MAX_TEXT_BYTES = 255;

  public static NodeIdentity fresh(String node, long disk) {
    return new NodeIdentity(node, disk, "", 0, null);
  }

  /** Returns this node as one of those that begin a cluster. */
  public NodeIdentity founds(Founding agreed) {
    return new NodeIdentity(node, disk, agreed.clusterId(), 1, agreed);
  }

  /** Returns this node as one that is to be let into a cluster. */
  public NodeIdentity joins(String cluster) {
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

  /**
   * Returns the identity of these bytes.
   *
   * @throws dev.quoin.kv.KvException DAMAGED, INVALID_ARGUMENT, FORMAT_TOO_NEW
   */
  static NodeIdentity decode(Bytes record) {
    ByteBuffer fields = MetaRecord.open(KEY, record);
    byte[] content = new byte[fields.remaining()];
    fields.get(content);
    BinaryReader in = new BinaryReader(Bytes.copyOf(content), "identity of a node");
    NodeIdentity identity =
        new NodeIdentity(
            in.text("name", MAX_TEXT_BYTES),
            in.number(),
            in.text("cluster", MAX_TEXT_BYTES),
            in.number("incarnation", 0, Integer.MAX_VALUE),
            in.flag("founder") ? Founding.decode(in) : null);
    in.end();
    return identity;
  }
}
