package dev.quoin.kv.spi.routing;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;

/** Fuzzes a decoder with mutations of valid input: each must round-trip or be rejected. */
final class Mutations {
  private Mutations() {}

  static void fuzz(
      long seed, SplittableRandom random, Bytes sample, UnaryOperator<Bytes> roundTrip) {
    for (int i = 0; i < 20_000; i++) {
      byte[] bytes = sample.toByteArray();
      for (int n = random.nextInt(4); n >= 0; n--) {
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      }
      Bytes input = Bytes.copyOf(bytes, 0, bytes.length - random.nextInt(2) * random.nextInt(9));
      try {
        Bytes again = roundTrip.apply(input);
        if (!again.equals(input)) {
          throw new AssertionError("seed " + seed + ": " + input + " became " + again);
        }
      } catch (KvException e) {
        if (e.code() != ErrorCode.INVALID_ARGUMENT && e.code() != ErrorCode.FORMAT_TOO_NEW) {
          throw new AssertionError("seed " + seed + ": " + input, e);
        }
      } catch (RuntimeException e) {
        throw new AssertionError("seed " + seed + ": " + input, e);
      }
    }
  }
}
