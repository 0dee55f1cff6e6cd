package dev.quoin.kv.transport.netty.codec;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import io.netty.buffer.ByteBuf;

/**
 * What a listener answers to a {@link Hello}; frames follow, unless it is a refusal.
 *
 * <pre>
 *  0                   6        8        9         10         14
 *  +-------------------+--------+--------+---------+----------+-----------+---------+------+-----+
 *  | F5 51 4B 56 0D 0A | length | status | version | features | max frame | cluster | node | why |
 *  +-------------------+--------+--------+---------+----------+-----------+---------+------+-----+
 *    magic               of the                      bits       bytes       text      text   text
 *                        rest
 * </pre>
 *
 * @param status 0, or the number of the error code for which it refuses
 * @param version the version of the protocol that is spoken from here on
 * @param features what is understood beyond the first build of this version, a bit each: {@link
 *     #UPDATES}, {@link #TRANSACTIONS}, {@link #WATCHES}
 * @param maxFrameBytes the longest frame that is taken
 * @param clusterId the cluster that listens, or empty
 * @param node the name of the node that listens, or empty
 * @param why for people, why it refuses
 */
public record Welcome(
    int status,
    int version,
    int features,
    int maxFrameBytes,
    String clusterId,
    String node,
    String why) {
  /** Puts with an expiry, and the requests of {@code UpdateCodec}. */
  public static final int UPDATES = 1;

  /** The request of {@code TransactionCodec}. */
  public static final int TRANSACTIONS = 2;

  /** The request of {@code WatchCodec}. */
  public static final int WATCHES = 4;

  /** Pools of a mode, and who must have a write. */
  public static final int EVENTUAL_POOLS = 8;

  /** Reads for backups. */
  public static final int EXPORTS = 16;

  /** The node reads the stamp of a context. */
  public static final int STAMPS = 32;

  /** The node knows the edit of a lease. */
  public static final int LEASES = 64;

  private static final int ALL =
      UPDATES | TRANSACTIONS | WATCHES | EVENTUAL_POOLS | EXPORTS | STAMPS | LEASES;

  /** Returns the welcome of this version. */
  public static Welcome of(int maxFrameBytes, String clusterId) {
    return new Welcome(0, Hello.VERSION, ALL, maxFrameBytes, clusterId, "", "");
  }

  /** Returns a refusal. */
  public static Welcome refusal(KvException why) {
    String text = String.valueOf(why.getMessage());
    int most = Handshake.MAX_TEXT_BYTES / 4;
    return new Welcome(
        why.code().number(),
        Hello.VERSION,
        0,
        0,
        "",
        "",
        text.length() <= most ? text : text.substring(0, most));
  }

  /** Returns whether this refuses. */
  public boolean isRefusal() {
    return status != 0;
  }

  /** Returns whether a request is understood there. */
  public boolean understands(Request request) {
    return ((features & UPDATES) != 0 || !request.needsUpdates())
        && ((features & TRANSACTIONS) != 0 || !request.needsTransactions())
        && ((features & WATCHES) != 0 || !(request instanceof Request.Watch))
        && ((features & EVENTUAL_POOLS) != 0 || !request.needsEventualPools())
        && ((features & LEASES) != 0 || !request.needsLeases())
        && ((features & EXPORTS) != 0 || !(request instanceof Request.Export));
  }

  /** Returns the error code for which this refuses. */
  public ErrorCode code() {
    return ResponseCodec.code(status);
  }

  /** Writes all of it. */
  public void write(ByteBuf buffer) {
    Handshake.write(
        buffer,
        out -> {
          out.unsignedByte(status);
          out.unsignedByte(version);
          out.fixedInt(features);
          out.fixedInt(maxFrameBytes);
          out.text(clusterId);
          out.text(node);
          out.text(why);
        });
  }

  /** Reads all of it; {@link Handshake#isWhole} has said that it is there. */
  public static Welcome read(ByteBuf buffer) {
    FrameReader in = Handshake.fields(buffer);
    Welcome welcome =
        new Welcome(
            in.unsignedByte(),
            in.unsignedByte(),
            in.fixedInt(),
            in.fixedInt(),
            in.text(),
            in.text(),
            in.text());
    in.skip();
    return welcome;
  }

  /** Returns a context without the fields that the node cannot read. */
  public RequestContext readable(RequestContext context) {
    return (features & STAMPS) != 0 ? context : context.withStamp(RequestContext.NO_STAMP);
  }
}
