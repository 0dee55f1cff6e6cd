package dev.quoin.kv.transport.netty.codec;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Feature;
import dev.quoin.kv.spi.message.Request;
import io.netty.buffer.ByteBuf;
import java.util.stream.Stream;

/**
 * The server's reply to a {@link Hello}. Frames follow unless it refuses the connection.
 *
 * <pre>
 * 0                   6        8        9         10         14
 * +-------------------+--------+--------+---------+----------+-----------+---------+------+-----+
 * | F5 51 4B 56 0D 0A | length | status | version | features | max frame | cluster | node | why |
 * +-------------------+--------+--------+---------+----------+-----------+---------+------+-----+
 *   magic               of the                      bits       bytes       text      text   text
 *                       rest
 * </pre>
 *
 * @param status 0 if the connection is accepted, and otherwise the number of an error code
 * @param version the protocol version of the connection
 * @param features the {@linkplain Feature#bit bits} of the features that the node supports
 * @param maxFrameBytes the maximum frame size that the node accepts
 * @param clusterId the node's cluster ID, or empty
 * @param node the node's name, or empty
 * @param why the human-readable reason for a refusal
 */
public record Welcome(
    int status,
    int version,
    int features,
    int maxFrameBytes,
    String clusterId,
    String node,
    String why) {

  private static final int ALL =
      Stream.of(Feature.values()).mapToInt(Feature::bit).reduce(Feature.MIN_BITS, (a, b) -> a | b);

  /** Returns a reply that accepts the connection with the current protocol version. */
  public static Welcome of(int maxFrameBytes, String clusterId) {
    return new Welcome(0, Hello.VERSION, ALL, maxFrameBytes, clusterId, "", "");
  }

  /** Returns a reply that refuses the connection with the given error. */
  public static Welcome refusal(KvException why) {
    String text = String.valueOf(why.getMessage());
    int maxChars = Handshake.MAX_TEXT_BYTES / 4;
    return new Welcome(
        why.code().number(),
        Hello.VERSION,
        0,
        0,
        "",
        "",
        text.length() <= maxChars ? text : text.substring(0, maxChars));
  }

  public boolean isRefusal() {
    return status != 0;
  }

  /** Returns whether the node supports all features that the request needs. */
  public boolean supports(Request request) {
    return features == ALL
        || Stream.of(Feature.values())
            .filter(feature -> !has(feature))
            .noneMatch(feature -> feature.isNeededBy(request));
  }

  /** Returns the error code of a refusal. */
  public ErrorCode code() {
    return ResponseCodec.code(status);
  }

  /** Writes this message, including its envelope. */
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

  /** Reads a message that {@link Handshake#isComplete} has confirmed to be complete. */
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

  /** Returns whether the node lacks something that every supported release has. */
  boolean isTooOld() {
    return (features & Feature.MIN_BITS) != Feature.MIN_BITS;
  }

  private boolean has(Feature feature) {
    return (features & feature.bit()) == feature.bit();
  }
}
