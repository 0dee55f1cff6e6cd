package dev.quoin.kv.resp.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.listener.text.Step;
import dev.quoin.kv.resp.codec.CommandException;
import dev.quoin.kv.resp.codec.RespArguments;
import dev.quoin.kv.resp.codec.RespErrors;
import dev.quoin.kv.resp.codec.RespWriter;
import dev.quoin.kv.resp.command.RespCommand.Keys;
import dev.quoin.kv.resp.rewrite.Rewrite.Decision;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Commands on byte and bit ranges of a value, such as APPEND, GETRANGE, SETBIT and BITCOUNT. */
final class RangeCommands {
  static final List<RespCommand> ALL =
      List.of(
          of("APPEND", 3, "write", "Appends to a value.", RangeCommands::append),
          of("GETRANGE", 4, "readonly", "Returns a substring of a value.", RangeCommands::getRange),
          of("SUBSTR", 4, "readonly", "Returns a substring of a value.", RangeCommands::getRange),
          of("SETRANGE", 4, "write", "Overwrites part of a value.", RangeCommands::setRange),
          of(
              "SETBIT",
              4,
              "write",
              "Sets a bit and returns its previous value.",
              RangeCommands::setBit),
          of("GETBIT", 3, "readonly", "Returns the bit at an offset.", RangeCommands::getBit),
          of("BITCOUNT", -2, "readonly", "Counts the bits that are set.", RangeCommands::bitCount),
          of("BITFIELD", -2, "write", "Reads and writes integers in a value.", BitField::start),
          of("BITFIELD_RO", -2, "readonly", "Reads integers in a value.", BitField::start),
          of("BITPOS", -3, "readonly", "Finds the first set or clear bit.", RangeCommands::bitPos));

  static final String TOO_LONG = "ERR string exceeds maximum allowed size (proto-max-bulk-len)";
  static final String BAD_OFFSET = "ERR bit offset is not an integer or out of range";

  /** The largest value that any keyspace accepts. Checked before a value is built. */
  static final long MAX_BYTES = 16 << 20;

  /** Redis rejects bit offsets beyond 512 MiB. */
  static final long MAX_BITS = 1L << 32;

  private RangeCommands() {}

  private static RespCommand of(
      String name, int arity, String kind, String summary, RespCommand.Body body) {
    return new RespCommand(name, arity, kind, Keys.ONE, "string", summary, body);
  }

  private static Step append(RespArguments arguments, RespSession session) {
    Bytes more = arguments.bytes(2);
    return StringCommands.rewrite(
        arguments,
        session,
        found -> {
          if (found != null && (long) found.length() + more.length() > MAX_BYTES) {
            return Decision.leave(RespErrors.reply(TOO_LONG));
          }
          Bytes whole = found == null ? more : found.concat(more);
          return Decision.write(whole, out -> RespWriter.integer(out, whole.length()));
        });
  }

  private static Step getRange(RespArguments arguments, RespSession session) {
    long from = arguments.integer(2);
    long to = arguments.integer(3);
    return StringCommands.read(
        session.keyspace(),
        arguments.bytes(1),
        (entry, out) -> {
          Bytes value = entry == null ? Bytes.EMPTY : entry.value();
          Part part = Part.of(from, to, value.length());
          RespWriter.bulk(
              out, part == null ? Bytes.EMPTY : value.slice((int) part.from, (int) part.to + 1));
        });
  }

  /** An inclusive range of bytes or bits. */
  private record Part(long from, long to) {
    /** Resolves a range whose negative indexes count from the end; returns null if it is empty. */
    static @Nullable Part of(long from, long to, long length) {
      if (from < 0 && to < 0 && from > to) {
        return null;
      }
      long begin = Math.max(0, from < 0 ? from + length : from);
      long end = Math.min(length - 1, Math.max(0, to < 0 ? to + length : to));
      return length == 0 || begin > end ? null : new Part(begin, end);
    }
  }

  private static Step setRange(RespArguments arguments, RespSession session) {
    long offset = arguments.integer(2);
    Bytes part = arguments.bytes(3);
    if (offset < 0) {
      return RespErrors.reply("ERR offset is out of range");
    } else if (!part.isEmpty() && offset > MAX_BYTES - part.length()) {
      return RespErrors.reply(TOO_LONG);
    }
    return StringCommands.rewrite(
        arguments,
        session,
        found -> {
          int length = found == null ? 0 : found.length();
          if (part.isEmpty()) {
            return Decision.leave(out -> RespWriter.integer(out, length));
          }
          int at = (int) offset;
          byte[] whole = grown(found, at + part.length());
          part.copyTo(whole, at);
          return Decision.write(Bytes.copyOf(whole), out -> RespWriter.integer(out, whole.length));
        });
  }

  /** Returns a copy of a value, padded with zeros to at least {@code length}. */
  static byte[] grown(@Nullable Bytes value, int length) {
    byte[] bytes = value == null ? new byte[0] : value.toByteArray();
    return bytes.length < length ? Arrays.copyOf(bytes, length) : bytes;
  }

  private static Step setBit(RespArguments arguments, RespSession session) {
    Long offset = arguments.number(2);
    Long bit = arguments.number(3);
    if (offset == null || offset < 0 || offset >= MAX_BITS) {
      return RespErrors.reply(BAD_OFFSET);
    } else if (bit == null || (bit & ~1) != 0) {
      return RespErrors.reply("ERR bit is not an integer or out of range");
    } else if (offset / 8 >= MAX_BYTES) {
      return RespErrors.reply(TOO_LONG);
    }
    int at = (int) (offset / 8);
    int mask = 0x80 >> (offset % 8);
    return StringCommands.rewrite(
        arguments,
        session,
        found -> {
          byte[] whole = grown(found, at + 1);
          int before = (whole[at] & mask) == 0 ? 0 : 1;
          whole[at] = (byte) (bit == 0 ? whole[at] & ~mask : whole[at] | mask);
          return Decision.write(Bytes.copyOf(whole), out -> RespWriter.integer(out, before));
        });
  }

  private static Step getBit(RespArguments arguments, RespSession session) {
    Long offset = arguments.number(2);
    if (offset == null || offset < 0 || offset >= MAX_BITS) {
      return RespErrors.reply(BAD_OFFSET);
    }
    return StringCommands.read(
        session.keyspace(),
        arguments.bytes(1),
        (entry, out) ->
            RespWriter.integer(out, entry == null ? 0 : bit(entry.value(), offset) ? 1 : 0));
  }

  private static boolean bit(Bytes value, long offset) {
    return offset / 8 < value.length()
        && (value.byteAt((int) (offset / 8)) & (0x80 >> (offset % 8))) != 0;
  }

  /** The parsed arguments {@code [start end [BYTE|BIT]]}. */
  private record Limits(long from, long to, boolean inBits) {
    /** Returns the selected range in bits, or null if it is empty. */
    @Nullable Part bits(Bytes value) {
      Part part = Part.of(from, to, inBits ? value.length() * 8L : value.length());
      return part == null || inBits ? part : new Part(part.from * 8, part.to * 8 + 7);
    }
  }

  /** Parses the range arguments that start at index {@code first}. */
  private static Limits limits(RespArguments arguments, int first) {
    int given = arguments.count() - first;
    if (given > 3) {
      throw new CommandException(RespErrors.SYNTAX);
    }
    long from = given < 1 ? 0 : arguments.integer(first);
    long to = given < 2 ? -1 : arguments.integer(first + 1);
    boolean inBits = given == 3 && arguments.is(first + 2, "BIT");
    if (given == 3 && !inBits && !arguments.is(first + 2, "BYTE")) {
      throw new CommandException(RespErrors.SYNTAX);
    }
    return new Limits(from, to, inBits);
  }

  private static Step bitCount(RespArguments arguments, RespSession session) {
    if (arguments.count() == 3) {
      return RespErrors.reply(RespErrors.SYNTAX);
    }
    Limits limits = limits(arguments, 2);
    return StringCommands.read(
        session.keyspace(),
        arguments.bytes(1),
        (entry, out) -> RespWriter.integer(out, entry == null ? 0 : count(entry.value(), limits)));
  }

  private static long count(Bytes value, Limits limits) {
    Part bits = limits.bits(value);
    long count = 0;
    long at = bits == null ? 0 : bits.from;
    long end = bits == null ? -1 : bits.to;
    while (at <= end) {
      if (at % 8 == 0 && at + 7 <= end) {
        count += Integer.bitCount(value.byteAt((int) (at / 8)) & 0xFF);
        at += 8;
      } else {
        count += bit(value, at) ? 1 : 0;
        at++;
      }
    }
    return count;
  }

  private static Step bitPos(RespArguments arguments, RespSession session) {
    long bit = arguments.integer(2);
    if ((bit & ~1) != 0) {
      return RespErrors.reply("ERR The bit argument must be 1 or 0.");
    }
    Limits limits = limits(arguments, 3);
    boolean open = arguments.count() < 5;
    return StringCommands.read(
        session.keyspace(),
        arguments.bytes(1),
        (entry, out) ->
            RespWriter.integer(
                out, entry == null ? -bit : first(entry.value(), bit == 1, limits, open)));
  }

  /**
   * Returns the position of the first bit that equals {@code set}, or -1.
   *
   * @param open whether no end was given, in which case the value counts as padded with zeros
   */
  private static long first(Bytes value, boolean set, Limits limits, boolean open) {
    Part bits = limits.bits(value);
    if (bits == null) {
      return -1;
    }
    int whole = set ? 0 : 0xFF;
    long at = bits.from;
    while (at <= bits.to) {
      if (at % 8 == 0 && at + 7 <= bits.to && (value.byteAt((int) (at / 8)) & 0xFF) == whole) {
        at += 8;
      } else if (bit(value, at) == set) {
        return at;
      } else {
        at++;
      }
    }
    return !set && open ? value.length() * 8L : -1;
  }
}
