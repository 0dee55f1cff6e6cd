package dev.quoin.kv.spi.watch;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Change;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Response;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A change with its place; few ask for the token, which is not free.
 *
 * @param before how far the watch had come before the group's part of the answer
 * @param group the number of the group
 * @param changed what has changed
 */
record ToldChange(Supplier<WatchToken> before, long group, Response.Changed changed)
    implements Change {
  WatchToken position() {
    return before.get().with(group, changed.position());
  }

  @Override
  public Bytes key() {
    return changed.key();
  }

  @Override
  public Optional<Bytes> value() {
    return Optional.ofNullable(changed.value());
  }

  @Override
  public boolean isExpiry() {
    return changed.isExpiry();
  }

  @Override
  public Version version() {
    return changed.version();
  }

  @Override
  public Instant time() {
    return Instant.ofEpochMilli(changed.millis());
  }

  @Override
  public Optional<Bytes> previous() {
    return Optional.ofNullable(changed.previous());
  }

  @Override
  public String token() {
    return position().text();
  }

  @Override
  public String toString() {
    return key() + (changed.value() == null ? " removed" : " = " + changed.value());
  }
}
