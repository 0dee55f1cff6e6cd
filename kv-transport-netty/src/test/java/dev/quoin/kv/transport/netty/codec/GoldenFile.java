package dev.quoin.kv.transport.netty.codec;

import io.netty.buffer.ByteBufUtil;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Reads {@code golden-v1.txt}, which pins the encoding of each of the {@link Samples}. */
public final class GoldenFile {
  private GoldenFile() {}

  /** Returns the messages whose names match a regular expression. */
  public static List<byte[]> messages(String regex) {
    return hexByName().entrySet().stream()
        .filter(entry -> entry.getKey().matches(regex))
        .map(entry -> ByteBufUtil.decodeHexDump(entry.getValue()))
        .toList();
  }

  static Map<String, String> hexByName() {
    Map<String, String> golden = new LinkedHashMap<>();
    try (InputStream in = GoldenFile.class.getResourceAsStream("golden-v1.txt")) {
      new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.isEmpty() && !line.startsWith("#"))
          .map(line -> line.split(" ", 2))
          .forEach(parts -> golden.put(parts[0], parts[1]));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return golden;
  }
}
