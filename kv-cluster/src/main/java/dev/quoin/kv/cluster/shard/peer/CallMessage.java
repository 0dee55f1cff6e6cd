package dev.quoin.kv.cluster.shard.peer;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.core.operation.Result;
import dev.quoin.kv.core.operation.ResultCodec;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;

/**
 * A message between nodes: a request, a response, a failure or a liveness probe.
 *
 * <pre>
 *   format (1 byte) | type (1 byte) | id | kind (requests only) | payload to the end
 * </pre>
 *
 * The payload of a failure is an encoded {@link Result.Refused}.
 *
 * @param type one of the constants below
 * @param id the request id; for a probe or its ack, the sender's random process id
 * @param kind the {@link Kind} of a request, otherwise 0
 * @param payload the request, response or failure; a view of the decoded bytes
 */
public record CallMessage(int type, long id, int kind, Bytes payload) {
  public static final int REQUEST = 1;
  static final int RESPONSE = 2;
  static final int FAILURE = 3;

  /** Checks that a node is alive. The node replies with {@link #PROBE_ACK}. */
  static final int PROBE = 4;

  static final int PROBE_ACK = 5;

  private static final int FORMAT = 1;

  /** Returns a probe or probe ack from the given process. */
  static CallMessage liveness(int type, long processId) {
    return new CallMessage(type, processId, 0, Bytes.EMPTY);
  }

  public static CallMessage failure(long id, KvException why) {
    Result.Refused refused =
        new Result.Refused(why.code(), why.outcome(), String.valueOf(why.getMessage()));
    return new CallMessage(FAILURE, id, 0, ResultCodec.encode(refused));
  }

  /** Encodes this message, copying the possibly large payload only once. */
  public Bytes encode() {
    BinaryWriter head = new BinaryWriter().octet(FORMAT).octet(type).number(id);
    if (type == REQUEST) {
      head.number(kind);
    }
    return head.finish().concat(payload);
  }

  /** Decodes a message, or throws INVALID_ARGUMENT (malformed input) or FORMAT_TOO_NEW. */
  public static CallMessage decode(Bytes bytes) {
    BinaryReader in = new BinaryReader(bytes, "peer message");
    in.format(FORMAT);
    int type = in.octet();
    if (type < REQUEST || type > PROBE_ACK) {
      throw in.malformed("type: " + type + " (expected: 1 to 5)");
    }
    long id = in.number();
    int kind = type == REQUEST ? in.number("kind", 1, Integer.MAX_VALUE) : 0;
    return new CallMessage(
        type, id, kind, bytes.slice(bytes.length() - in.remaining(), bytes.length()));
  }

  /** Returns the exception that a failure message carries. */
  KvException toException() {
    return toException(payload);
  }

  static KvException toException(Bytes payload) {
    try {
      if (ResultCodec.decode(payload) instanceof Result.Refused refused) {
        return new KvException(refused.code(), refused.outcome(), refused.message());
      }
    } catch (KvException e) {
      return KvException.inDoubt(
          e.code(), "cannot decode the peer's error response: " + e.getMessage(), e);
    }
    return new KvException(
        ErrorCode.INTERNAL, Outcome.IN_DOUBT, "the peer's error response contains no error");
  }
}
