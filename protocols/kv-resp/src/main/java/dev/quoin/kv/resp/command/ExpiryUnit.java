package dev.quoin.kv.resp.command;

import dev.quoin.kv.Expiry;
import dev.quoin.kv.resp.codec.CommandException;
import dev.quoin.kv.resp.codec.RespArguments;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The ways in which a command can specify an expiry, named after the options of SET. */
enum ExpiryUnit {
  EX(1_000, false),
  PX(1, false),
  EXAT(1_000, true),
  PXAT(1, true);

  private final long millis;
  private final boolean isAbsolute;

  ExpiryUnit(long millis, boolean isAbsolute) {
    this.millis = millis;
    this.isAbsolute = isAbsolute;
  }

  /** Returns the unit that an argument names, or null if it is not a unit. */
  static @Nullable ExpiryUnit of(RespArguments arguments, int index) {
    for (ExpiryUnit unit : values()) {
      if (arguments.is(index, unit.name())) {
        return unit;
      }
    }
    return null;
  }

  /** Parses the expiry argument of SET and similar commands, which must be positive. */
  Expiry forSet(RespArguments arguments, int index, RespSession session) {
    long given = arguments.integer(index);
    if (given <= 0 || given > Long.MAX_VALUE / millis) {
      throw invalid(arguments);
    }
    return expiry(given * millis, arguments, session);
  }

  /** Parses the expiry of EXPIRE and similar commands. A time in the past deletes the key. */
  Expiry forExpire(RespArguments arguments, int index, RespSession session) {
    long given = arguments.integer(index);
    if (Math.abs(given / 2) > Long.MAX_VALUE / 2 / millis) {
      throw invalid(arguments);
    }
    return expiry(given * millis, arguments, session);
  }

  private Expiry expiry(long time, RespArguments arguments, RespSession session) {
    if (isAbsolute) {
      return Expiry.at(Instant.ofEpochMilli(time));
    }
    long now = session.clock.wallMillis();
    if (time > Long.MAX_VALUE - now) {
      throw invalid(arguments);
    }
    return time > 0
        ? Expiry.after(Duration.ofMillis(time))
        : Expiry.at(Instant.ofEpochMilli(Math.max(0, now + time)));
  }

  private static CommandException invalid(RespArguments arguments) {
    return new CommandException(
        "ERR invalid expire time in '" + arguments.text(0).toLowerCase(Locale.ROOT) + "' command");
  }
}
