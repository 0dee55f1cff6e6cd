package dev.quoin.kv.resp.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.listener.text.Step;
import dev.quoin.kv.resp.codec.CommandException;
import dev.quoin.kv.resp.codec.RespArguments;
import dev.quoin.kv.resp.codec.RespErrors;
import dev.quoin.kv.resp.codec.RespNumbers;
import dev.quoin.kv.resp.codec.RespWriter;
import dev.quoin.kv.resp.rewrite.Rewrite.Decision;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** BITFIELD and BITFIELD_RO, which treat a string as integers of any width at any bit offset. */
final class BitField {
  private enum Action {
    GET,
    SET,
    INCRBY
  }

  private enum Overflow {
    WRAP,
    SAT,
    FAIL
  }

  /** An integer whose most significant bit is at {@code offset}. */
  private record Field(boolean isSigned, int bits, long offset) {
    static Field parse(RespArguments arguments, int index) {
      String type = arguments.text(index, 4);
      boolean isSigned = type.startsWith("i");
      Long bits = isSigned || type.startsWith("u") ? RespNumbers.parse(type.substring(1)) : null;
      if (bits == null || bits < 1 || bits > (isSigned ? 64 : 63)) {
        throw new CommandException(
            "ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported"
                + " but i64 is.");
      }
      String position = arguments.text(index + 1, RespNumbers.MAX_LENGTH);
      boolean isIndex = position.startsWith("#");
      Long number = RespNumbers.parse(isIndex ? position.substring(1) : position);
      long unit = isIndex ? bits : 1;
      if (number == null || number < 0 || number > (RangeCommands.MAX_BITS - 1) / unit) {
        throw new CommandException(RangeCommands.BAD_OFFSET);
      }
      return new Field(isSigned, bits.intValue(), number * unit);
    }

    long read(byte[] value) {
      long number = 0;
      for (long at = offset; at < offset + bits; at++) {
        boolean isSet = at / 8 < value.length && (value[(int) (at / 8)] & mask(at)) != 0;
        number = (number << 1) | (isSet ? 1 : 0);
      }
      return wrap(number);
    }

    void write(byte[] value, long number) {
      for (int i = 0; i < bits; i++) {
        long at = offset + bits - 1 - i;
        int others = value[(int) (at / 8)] & ~mask(at);
        value[(int) (at / 8)] = (byte) (((number >> i) & 1) == 0 ? others : others | mask(at));
      }
    }

    private static int mask(long at) {
      return 0x80 >> (at % 8);
    }

    private long wrap(long number) {
      int spare = Long.SIZE - bits;
      return isSigned ? (number << spare) >> spare : (number << spare) >>> spare;
    }

    /** Returns the number to store for {@code exact}, or null to leave the field unchanged. */
    @Nullable Long fit(BigInteger exact, Overflow overflow) {
      long wrapped = wrap(exact.longValue());
      if (overflow == Overflow.WRAP || exact.equals(BigInteger.valueOf(wrapped))) {
        return wrapped;
      } else if (overflow == Overflow.FAIL) {
        return null;
      }
      long max = (1L << (isSigned ? bits - 1 : bits)) - 1;
      long min = isSigned ? -max - 1 : 0;
      return exact.signum() > 0 ? max : min;
    }
  }

  private record Operation(Action action, Field field, long operand, Overflow overflow) {
    @Nullable Long applyTo(byte[] value) {
      long before = field.read(value);
      if (action == Action.GET) {
        return before;
      }
      Long after = field.fit(exact(before), overflow);
      if (after == null) {
        return null;
      }
      field.write(value, after);
      return action == Action.SET ? before : after;
    }

    private BigInteger exact(long before) {
      if (action == Action.INCRBY) {
        return BigInteger.valueOf(before).add(BigInteger.valueOf(operand));
      }
      // Redis takes a negative number for an unsigned field as a very large one.
      return field.isSigned
          ? BigInteger.valueOf(operand)
          : new BigInteger(Long.toUnsignedString(operand));
    }
  }

  private BitField() {}

  static Step start(RespArguments arguments, RespSession session) {
    List<Operation> operations = parse(arguments);
    long length =
        operations.stream()
            .filter(each -> each.action != Action.GET)
            .mapToLong(each -> (each.field.offset + each.field.bits + 7) / 8)
            .max()
            .orElse(0);
    if (length == 0) {
      return StringCommands.read(
          session.keyspace(),
          arguments.bytes(1),
          (entry, out) ->
              apply(operations, entry == null ? new byte[0] : entry.value().toByteArray(), session)
                  .writeTo(out));
    } else if (arguments.is(0, "BITFIELD_RO")) {
      return RespErrors.reply("ERR BITFIELD_RO only supports the GET subcommand");
    } else if (length > RangeCommands.MAX_BYTES) {
      return RespErrors.reply(RangeCommands.TOO_LONG);
    }
    return StringCommands.rewrite(
        arguments,
        session,
        found -> {
          byte[] value = RangeCommands.grown(found, (int) length);
          Step.Reply reply = apply(operations, value, session);
          return Decision.write(Bytes.copyOf(value), reply);
        });
  }

  private static List<Operation> parse(RespArguments arguments) {
    List<Operation> operations = new ArrayList<>();
    Overflow overflow = Overflow.WRAP;
    int i = 2;
    while (i < arguments.count()) {
      if (arguments.is(i, "OVERFLOW") && i + 1 < arguments.count()) {
        overflow =
            oneOf(Overflow.values(), arguments, i + 1, "ERR Invalid OVERFLOW type specified");
        i += 2;
        continue;
      }
      Action action = oneOf(Action.values(), arguments, i, RespErrors.SYNTAX);
      int next = i + (action == Action.GET ? 3 : 4);
      if (next > arguments.count()) {
        throw new CommandException(RespErrors.SYNTAX);
      }
      Field field = Field.parse(arguments, i + 1);
      long operand = action == Action.GET ? 0 : arguments.integer(i + 3);
      operations.add(new Operation(action, field, operand, overflow));
      i = next;
    }
    return operations;
  }

  private static <E extends Enum<E>> E oneOf(
      E[] words, RespArguments arguments, int index, String error) {
    for (E word : words) {
      if (arguments.is(index, word.name())) {
        return word;
      }
    }
    throw new CommandException(error);
  }

  /** Changes {@code value} in place, and returns the reply. */
  private static Step.Reply apply(List<Operation> operations, byte[] value, RespSession session) {
    List<@Nullable Long> results = new ArrayList<>();
    operations.forEach(operation -> results.add(operation.applyTo(value)));
    return out -> {
      RespWriter.array(out, results.size());
      for (Long result : results) {
        if (result == null) {
          RespWriter.nullBulk(out, session);
        } else {
          RespWriter.integer(out, result);
        }
      }
    };
  }
}
