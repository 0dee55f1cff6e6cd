package dev.quoin.kv.resp.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.listener.text.Step;
import dev.quoin.kv.resp.codec.CommandException;
import dev.quoin.kv.resp.codec.Hash;
import dev.quoin.kv.resp.codec.RespArguments;
import dev.quoin.kv.resp.codec.RespCall;
import dev.quoin.kv.resp.codec.RespErrors;
import dev.quoin.kv.resp.codec.RespWriter;
import dev.quoin.kv.resp.command.RespCommand.Keys;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * DUMP and RESTORE, with which cluster clients rename a key across slots. The payload is not
 * Redis's: it has {@link #MAGIC}, the format byte, the stored value, and a CRC-32C of all these.
 */
final class DumpCommands {
  static final List<RespCommand> ALL =
      List.of(
          new RespCommand(
              "DUMP",
              2,
              "readonly",
              Keys.ONE,
              "generic",
              "Serializes a value for RESTORE.",
              DumpCommands::dump),
          new RespCommand(
              "RESTORE",
              -4,
              "write",
              Keys.ONE,
              "generic",
              "Creates a key from the reply to DUMP.",
              DumpCommands::restore));

  private static final Bytes MAGIC = Bytes.utf8("QDUMP");
  private static final byte FORMAT = 1;
  private static final Bytes HEADER = MAGIC.concat(Bytes.copyOf(new byte[] {FORMAT}));

  private DumpCommands() {}

  private static Step dump(RespArguments arguments, RespSession session) {
    return StringCommands.readAny(
        session.keyspace(),
        arguments.bytes(1),
        (entry, out) ->
            RespWriter.bulkOrNull(out, session, entry == null ? null : encode(entry.value())));
  }

  /** {@code RESTORE key ms payload [REPLACE] [ABSTTL] [IDLETIME s] [FREQ n]}. */
  private static Step restore(RespArguments arguments, RespSession session) {
    PutOptions condition = PutOptions.ifAbsent();
    ExpiryUnit unit = ExpiryUnit.PX;
    for (int i = 4; i < arguments.count(); i++) {
      if (arguments.is(i, "REPLACE")) {
        condition = PutOptions.ALWAYS;
      } else if (arguments.is(i, "ABSTTL")) {
        unit = ExpiryUnit.PXAT;
      } else if ((arguments.is(i, "IDLETIME") || arguments.is(i, "FREQ"))
          && i + 1 < arguments.count()) {
        // Redis also ignores these hints unless its eviction policy uses them.
        if (arguments.integer(++i) < 0) {
          return RespErrors.reply("ERR Invalid IDLETIME or FREQ value, must be >= 0");
        }
      } else {
        return RespErrors.reply(RespErrors.SYNTAX);
      }
    }
    long time = arguments.integer(2);
    if (time < 0) {
      return RespErrors.reply("ERR Invalid TTL value, must be >= 0");
    }
    PutOptions options =
        time == 0 ? condition : condition.expires(unit.forSet(arguments, 2, session));
    return new RespCall<>(
        new Request.Put(
            session.keyspace(), arguments.bytes(1), decode(arguments.bytes(3)), options),
        Response.class,
        (response, out) -> {
          if (response instanceof Response.Written) {
            RespWriter.ok(out);
          } else if (response instanceof Response.ConditionFailed) {
            RespWriter.error(out, "BUSYKEY Target key name already exists.");
          } else {
            RespWriter.error(out, RespErrors.of(response));
          }
          return null;
        });
  }

  static Bytes encode(Bytes value) {
    Bytes content = HEADER.concat(value);
    return content.concat(checksum(content));
  }

  private static Bytes decode(Bytes payload) {
    int end = payload.length() - Integer.BYTES;
    if (!payload.startsWith(MAGIC)) {
      throw invalid("it does not come from Quoin; copy data from Redis with SET and HSET");
    } else if (end < HEADER.length()
        || !checksum(payload.slice(0, end)).equals(payload.slice(end, payload.length()))) {
      throw invalid("it is damaged; pass the reply to DUMP unchanged, as bytes");
    } else if (!payload.startsWith(HEADER)) {
      throw invalid("it has the format of a later release; upgrade this node");
    }
    Bytes value = payload.slice(HEADER.length(), end);
    if (Hash.isHash(value)) {
      Hash.check(value);
    }
    return value;
  }

  private static Bytes checksum(Bytes content) {
    CRC32C crc = new CRC32C();
    crc.update(content.asByteBuffer());
    return Bytes.copyOf(ByteBuffer.allocate(Integer.BYTES).putInt((int) crc.getValue()).array());
  }

  private static CommandException invalid(String reason) {
    return new CommandException("ERR DUMP payload version or checksum are wrong: " + reason);
  }
}
