package dev.quoin.kv.cluster.catalog;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;

/** The result of a catalog command. Immutable. */
public sealed interface CatalogResult {
  /** The maximum size of a refusal's message; longer messages are truncated when encoded. */
  int MAX_MESSAGE_BYTES = 4096;

  /**
   * The command took effect.
   *
   * @param epoch the catalog's epoch after the command
   * @param number the command-specific result, such as the number of a new keyspace
   */
  record Accepted(long epoch, long number) implements CatalogResult {}

  /** The command was refused and changed nothing. The message is human-readable. */
  record Refused(Refusal reason, String message) implements CatalogResult {
    /** Returns this refusal as a NOT_APPLIED exception. */
    public KvException toException() {
      return KvException.notApplied(reason.code(), message);
    }
  }

  default Bytes encode() {
    BinaryWriter out = new BinaryWriter().octet(1);
    if (this instanceof Accepted accepted) {
      return out.octet(0).number(accepted.epoch()).number(accepted.number()).finish();
    }
    Refused refused = (Refused) this;
    Bytes message = Bytes.utf8(refused.message());
    return out.octet(refused.reason().number())
        .bytes(message.slice(0, Math.min(message.length(), MAX_MESSAGE_BYTES)))
        .finish();
  }

  /** Decodes a result, or throws INVALID_ARGUMENT (with the offset) or FORMAT_TOO_NEW. */
  static CatalogResult decode(Bytes input) {
    BinaryReader in = new BinaryReader(input, "catalog result");
    in.format(1);
    int kind = in.octet();
    CatalogResult result;
    if (kind == 0) {
      result = new Accepted(in.number(), in.number());
    } else {
      result = new Refused(reason(in, kind), in.bytes("message", MAX_MESSAGE_BYTES).toUtf8());
    }
    in.end();
    return result;
  }

  private static Refusal reason(BinaryReader in, int number) {
    for (Refusal reason : Refusal.values()) {
      if (reason.number() == number) {
        return reason;
      }
    }
    throw in.malformed("kind: " + number + " (expected: 0 to " + Refusal.values().length + ")");
  }
}
