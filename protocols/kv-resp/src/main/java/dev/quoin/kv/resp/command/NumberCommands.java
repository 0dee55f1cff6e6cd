package dev.quoin.kv.resp.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.listener.text.Step;
import dev.quoin.kv.resp.codec.CommandException;
import dev.quoin.kv.resp.codec.RespArguments;
import dev.quoin.kv.resp.codec.RespErrors;
import dev.quoin.kv.resp.codec.RespNumbers;
import dev.quoin.kv.resp.codec.RespWriter;
import dev.quoin.kv.resp.command.RespCommand.Keys;
import dev.quoin.kv.resp.rewrite.Rewrite;
import dev.quoin.kv.resp.rewrite.Rewrite.Decision;
import dev.quoin.kv.spi.message.Edit;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Numeric commands: INCR, INCRBY, DECR, DECRBY and INCRBYFLOAT. */
final class NumberCommands {
  static final List<RespCommand> ALL =
      List.of(
          of(
              "INCR",
              2,
              "Increments an integer by one.",
              (arguments, session) -> add(arguments, session, 1)),
          of(
              "DECR",
              2,
              "Decrements an integer by one.",
              (arguments, session) -> add(arguments, session, -1)),
          of("INCRBY", 3, "Increments an integer by a given amount.", NumberCommands::incrBy),
          of("DECRBY", 3, "Decrements an integer by a given amount.", NumberCommands::decrBy),
          of(
              "INCRBYFLOAT",
              3,
              "Increments a decimal number by a given amount.",
              NumberCommands::incrByFloat));

  private static final String NOT_A_FLOAT = "ERR value is not a valid float";

  /** The largest decimal exponent of the x86 long double that Redis uses. */
  private static final int MAX_DIGITS = 4932;

  /** The number of decimal places kept in sums and replies. */
  private static final int DECIMALS = 17;

  private NumberCommands() {}

  private static RespCommand of(String name, int arity, String summary, RespCommand.Body body) {
    return new RespCommand(name, arity, "write", Keys.ONE, "string", summary, body);
  }

  private static Step incrBy(RespArguments arguments, RespSession session) {
    return add(arguments, session, arguments.integer(2));
  }

  private static Step decrBy(RespArguments arguments, RespSession session) {
    long amount = arguments.integer(2);
    return amount == Long.MIN_VALUE
        ? RespErrors.reply("ERR decrement would overflow")
        : add(arguments, session, -amount);
  }

  private static Step add(RespArguments arguments, RespSession session, long amount) {
    return new Rewrite(
        session.rewrites,
        session.keyspace(),
        arguments.bytes(1),
        new Edit.Increment(amount),
        StringCommands.onString(found -> {
          Long number = found == null ? Long.valueOf(0) : number(found);
          if (number == null) {
            return Decision.leave(RespErrors.reply(RespErrors.NOT_AN_INTEGER));
          }
          long sum = sum(number, amount);
          return Decision.write(
              Bytes.utf8(Long.toString(sum)), out -> RespWriter.integer(out, sum));
        }));
  }

  static @Nullable Long number(Bytes value) {
    return value.length() > RespNumbers.MAX_LENGTH ? null : RespNumbers.parse(value.toUtf8());
  }

  private static Step incrByFloat(RespArguments arguments, RespSession session) {
    BigDecimal amount = floatArgument(arguments, 2, "ERR increment would produce NaN or Infinity");
    return StringCommands.rewrite(
        arguments,
        session,
        found -> {
          BigDecimal number = found == null ? BigDecimal.ZERO : decimal(found);
          if (number == null) {
            return Decision.leave(RespErrors.reply(NOT_A_FLOAT));
          }
          Bytes sum = Bytes.utf8(text(number.add(amount)));
          return Decision.write(sum, out -> RespWriter.bulk(out, sum));
        });
  }

  /** Returns an argument as a finite decimal number, or throws {@link CommandException}. */
  static BigDecimal floatArgument(RespArguments arguments, int index, String infiniteError) {
    if (arguments.text(index, DECIMALS).toLowerCase(Locale.ROOT).matches("[+-]?inf(inity)?")) {
      throw new CommandException(infiniteError);
    }
    BigDecimal amount = decimal(arguments.bytes(index));
    if (amount == null) {
      throw new CommandException(NOT_A_FLOAT);
    }
    return amount;
  }

  /** Returns the sum, or throws {@link CommandException} if it overflows. */
  static long sum(long number, long amount) {
    try {
      return Math.addExact(number, amount);
    } catch (ArithmeticException e) {
      throw new CommandException("ERR increment or decrement would overflow");
    }
  }

  /** Parses a decimal number; returns null if it is malformed or out of range. */
  static @Nullable BigDecimal decimal(Bytes text) {
    if (text.isEmpty() || text.length() > MAX_DIGITS + DECIMALS) {
      return null;
    }
    try {
      BigDecimal number = new BigDecimal(text.toUtf8(), new MathContext(MAX_DIGITS));
      if (number.signum() == 0) {
        return BigDecimal.ZERO;
      }
      // Bound the exponent: a short input such as 1e999999999 would expand to a huge number.
      long magnitude = (long) number.precision() - number.scale();
      return Math.abs(magnitude) > MAX_DIGITS
          ? null
          : number.setScale(DECIMALS, RoundingMode.HALF_EVEN);
    } catch (NumberFormatException | ArithmeticException e) {
      return null;
    }
  }

  static String text(BigDecimal number) {
    return number.signum() == 0 ? "0" : number.stripTrailingZeros().toPlainString();
  }
}
