package dev.quoin.kv.tck.internal;

import dev.quoin.kv.Bytes;
import java.util.HexFormat;

/** Converts between bytes and the hexadecimal text of golden encodings. */
public final class Hex {
  private Hex() {}

  public static String hex(Bytes bytes) {
    return HexFormat.of().formatHex(bytes.toByteArray());
  }

  public static Bytes bytes(String hex) {
    return Bytes.copyOf(HexFormat.of().parseHex(hex));
  }
}
