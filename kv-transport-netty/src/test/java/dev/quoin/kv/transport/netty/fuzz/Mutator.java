package dev.quoin.kv.transport.netty.fuzz;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Derives malformed messages from valid ones by changing, truncating, repeating, inserting or
 * splicing bytes. The same seed yields the same messages.
 */
final class Mutator {
  /** Protocol delimiters and boundary values. */
  private static final byte[] SPECIAL_BYTES =
      "0123456789-+*$:\r\n\"'\\{}[],ue \t\0\1\177\200\277\300\355\377"
          .getBytes(StandardCharsets.ISO_8859_1);

  private static final int[] EDGES = {
    0,
    1,
    -1,
    5,
    6,
    127,
    128,
    255,
    256,
    65_535,
    65_536,
    1 << 20,
    Integer.MAX_VALUE,
    Integer.MIN_VALUE
  };

  private final SplittableRandom random;
  private final List<byte[]> messages;
  private final boolean lengthFirst;

  /** Set {@code lengthFirst} if each of the valid messages has a four-byte length prefix. */
  Mutator(SplittableRandom random, List<byte[]> messages, boolean lengthFirst) {
    this.random = random;
    this.messages = messages;
    this.lengthFirst = lengthFirst;
  }

  /** Returns a mutation of a random message. */
  byte[] next() {
    byte[] original = any();
    byte[] changed = original.clone();
    while (changed.length == 0 || Arrays.equals(changed, original)) {
      changed = original.clone();
      for (int changes = 1 + random.nextInt(3); changes > 0 && changed.length > 0; changes--) {
        changed = change(changed);
      }
      // Usually correct the length prefix, so that the decoder reaches the mutated bytes.
      if (lengthFirst && changed.length >= Integer.BYTES && random.nextInt(4) > 0) {
        ByteBuffer.wrap(changed).putInt(0, changed.length - Integer.BYTES);
      }
    }
    return changed;
  }

  private byte[] any() {
    return messages.get(random.nextInt(messages.size()));
  }

  private byte[] change(byte[] bytes) {
    int at = random.nextInt(bytes.length);
    return switch (random.nextInt(8)) {
      case 0 -> put(bytes, at, (byte) random.nextInt());
      case 1, 2 -> put(bytes, at, SPECIAL_BYTES[random.nextInt(SPECIAL_BYTES.length)]);
      case 3 -> Arrays.copyOf(bytes, at);
      case 4 -> {
        byte[] noise = new byte[1 + random.nextInt(8)];
        random.nextBytes(noise);
        yield join(bytes, at, noise, 0, noise.length, at);
      }
      case 5 -> {
        int to = at + random.nextInt(bytes.length - at + 1);
        yield join(bytes, to, bytes, at, to, to);
      }
      case 6 -> {
        byte[] other = any();
        yield join(bytes, at, other, random.nextInt(other.length), other.length, bytes.length);
      }
      default -> {
        if (at + Integer.BYTES <= bytes.length) {
          ByteBuffer.wrap(bytes).putInt(at, EDGES[random.nextInt(EDGES.length)]);
        }
        yield bytes;
      }
    };
  }

  private static byte[] put(byte[] bytes, int at, byte value) {
    bytes[at] = value;
    return bytes;
  }

  /** Returns {@code first[0, length) + part[from, to) + first[rest, end)}. */
  private static byte[] join(byte[] first, int length, byte[] part, int from, int to, int rest) {
    byte[] all = Arrays.copyOf(first, length + (to - from) + (first.length - rest));
    System.arraycopy(part, from, all, length, to - from);
    System.arraycopy(first, rest, all, length + (to - from), first.length - rest);
    return all;
  }
}
