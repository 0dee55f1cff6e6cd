package dev.quoin.kv.resp.command;

import dev.quoin.kv.Expiry;
import dev.quoin.kv.resp.codec.Refusal;
import dev.quoin.kv.resp.codec.RespArguments;
import dev.quoin.kv.resp.codec.RespErrors;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** In which way a command says when an entry expires; named as the options of SET are. */
enum ExpiryUnit {
  EX(1_000, false),
  PX(1, false),
  EXAT(1_000, true),
  PXAT(1, true);

  private final long millis;
  private final boolean isMoment;

  ExpiryUnit(long millis, boolean isMoment) {
    this.millis = millis;
    this.isMoment = isMoment;
  }

  /** Returns the unit that an argument names, or null. */
  static @Nullable ExpiryUnit of(RespArguments arguments, int index) {
    for (ExpiryUnit unit : values()) {
      if (arguments.is(index, unit.name())) {
        return unit;
      }
    }
    return null;
  }

  /** Returns the expiry of a value that is written: refuses one that is not in the future. */
  Expiry ofValue(RespArguments arguments, int index, RespSession session) {
    long given = number(arguments, index);
    if (given <= 0 || given > Long.MAX_VALUE / millis) {
      throw invalid(arguments);
    }
    return expiry(given * millis, arguments, session);
  }

  /** Returns the expiry that an entry is given: one that has passed removes it. */
  Expiry ofEntry(RespArguments arguments, int index, RespSession session) {
    long given = number(arguments, index);
    if (Math.abs(given / 2) > Long.MAX_VALUE / 2 / millis) {
      throw invalid(arguments);
    }
    return expiry(given * millis, arguments, session);
  }

  private Expiry expiry(long time, RespArguments arguments, RespSession session) {
    if (isMoment) {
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

  private static long number(RespArguments arguments, int index) {
    Long given = arguments.number(index);
    if (given == null) {
      throw new Refusal(RespErrors.NOT_AN_INTEGER);
    }
    return given;
  }

  private static Refusal invalid(RespArguments arguments) {
    return new Refusal(
        "ERR invalid expire time in '"
            + arguments.text(0).toLowerCase(java.util.Locale.ROOT)
            + "' command");
  }
}
