package dev.quoin.kv.resp.transaction;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import org.jspecify.annotations.Nullable;

/**
 * A key as it will be after some parts of a transaction.
 *
 * @param value the value, or null if the key is absent
 * @param expiresAtMillis the expiry, or {@link #NEVER} if there is none or no command needs it
 */
record KeyState(@Nullable Bytes value, long expiresAtMillis) {
  static final long NEVER = Long.MAX_VALUE;
  static final KeyState ABSENT = new KeyState(null, NEVER);

  KeyState with(Response.Lifetime lifetime) {
    return new KeyState(
        value, lifetime.expiresAtMillis() == 0 ? NEVER : lifetime.expiresAtMillis());
  }

  Response.Lifetime lifetime() {
    return new Response.Lifetime(value != null, expiresAtMillis == NEVER ? 0 : expiresAtMillis);
  }

  /** Returns the state after a part. */
  KeyState after(Request part, long nowMillis) {
    return switch (part) {
      case Request.Put put -> written(put.value(), put.options().expiry(), nowMillis);
      case Request.Update update when update.edit() instanceof Edit.Expire expire ->
          value != null && holds(expire, nowMillis)
              ? written(value, expire.expiry(), nowMillis)
              : this;
      case Request.Update update when update.edit() instanceof Edit.Increment increment -> {
        try {
          long sum = increment.addTo(update.key(), value);
          yield new KeyState(Bytes.utf8(Long.toString(sum)), expiresAtMillis);
        } catch (KvException e) {
          // The node fails the whole transaction in the same way, and reports it.
          yield this;
        }
      }
      case Request.Delete _ -> ABSENT;
      default -> this;
    };
  }

  private boolean holds(Edit.Expire edit, long nowMillis) {
    return switch (edit.when()) {
      case ALWAYS -> true;
      case IF_NONE -> expiresAtMillis == NEVER;
      case IF_ANY -> expiresAtMillis != NEVER;
      case IF_LATER -> end(edit.expiry(), nowMillis) > expiresAtMillis;
      case IF_EARLIER -> end(edit.expiry(), nowMillis) < expiresAtMillis;
    };
  }

  private KeyState written(Bytes newValue, Expiry expiry, long nowMillis) {
    long end = end(expiry, nowMillis);
    return expiry instanceof Expiry.At && end <= nowMillis ? ABSENT : new KeyState(newValue, end);
  }

  private long end(Expiry expiry, long nowMillis) {
    return switch (expiry) {
      case Expiry.Never _ -> NEVER;
      case Expiry.Kept _ -> expiresAtMillis;
      case Expiry.After after -> nowMillis + Math.min(after.millis(), NEVER - nowMillis);
      case Expiry.At at -> at.epochMillis();
    };
  }
}
