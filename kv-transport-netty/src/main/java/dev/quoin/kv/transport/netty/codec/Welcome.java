package dev.quoin.kv.transport.netty.codec;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Feature;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import io.netty.buffer.ByteBuf;
import java.util.stream.Stream;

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
 * @param features the {@linkplain Feature#bit bits} of the features that the node supports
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

  private static final int ALL = Stream.of(Feature.values()).mapToInt(Feature::bit).sum();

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
    return features == ALL
        || Stream.of(Feature.values())
            .noneMatch(feature -> (features & feature.bit()) == 0 && feature.isNeededBy(request));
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
    return (features & Feature.STAMPS.bit()) != 0
        ? context
        : context.withStamp(RequestContext.NO_STAMP);
  }
}
