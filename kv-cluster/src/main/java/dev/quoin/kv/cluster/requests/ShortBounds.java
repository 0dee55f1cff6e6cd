package dev.quoin.kv.cluster.requests;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.storage.EngineLimits;
import org.jspecify.annotations.Nullable;

/**
 * Shortens the range bounds of a request to the 481 bytes that nodes below feature level 24 decode.
 * Such a cluster has only keys of up to 480 bytes, and the new ranges select the same of those.
 * They are never wider, so a request that outlasts the upgrade touches no long key outside its
 * range.
 */
final class ShortBounds {
  private static final int KEY_BYTES = EngineLimits.GUARANTEED_KEY_BYTES;

  /** The successor of the longest key is a valid bound. */
  private static final int BOUND_BYTES = KEY_BYTES + 1;

  private ShortBounds() {}

  static boolean wouldChange(Request request) {
    return switch (request) {
      case Request.Transact transact ->
          transact.checks().stream()
              .anyMatch(check -> check instanceof Check.RangeUnchanged it && isLong(it.range()));
      case Request.OpenSnapshot open ->
          open.parts().stream().anyMatch(part -> isLong(part.range()));
      case Request.ReadSnapshot read -> wouldChange(read.read());
      case Request.Revalidate revalidate ->
          revalidate.ranges().stream().anyMatch(ShortBounds::isLong);
      default -> isLong(request.range());
    };
  }

  private static boolean isLong(@Nullable KeyRange range) {
    return range != null && (isLong(range.from()) || isLong(range.to()));
  }

  private static boolean isLong(@Nullable Bytes bound) {
    return bound != null && bound.length() > BOUND_BYTES;
  }

  static Request of(Request request) {
    return switch (request) {
      case Request.Scan scan -> of(scan);
      case Request.Count count ->
          new Request.Count(count.keyspace(), of(count.range()), count.withBytes());
      case Request.DeleteRange delete ->
          new Request.DeleteRange(delete.keyspace(), of(delete.range()));
      case Request.Watch watch ->
          new Request.Watch(
              watch.keyspace(),
              of(watch.range()),
              watch.token(),
              watch.previous(),
              watch.waitMillis(),
              watch.withExpiries());
      case Request.Transact transact ->
          new Request.Transact(
              transact.checks().stream().map(ShortBounds::of).toList(),
              transact.then(),
              transact.otherwise());
      case Request.OpenSnapshot open ->
          new Request.OpenSnapshot(
              open.parts().stream()
                  .map(part -> new Request.OpenSnapshot.Part(part.keyspace(), of(part.range())))
                  .toList(),
              open.lifetimeMillis());
      case Request.ReadSnapshot read -> new Request.ReadSnapshot(read.snapshot(), of(read.read()));
      case Request.Revalidate revalidate ->
          new Request.Revalidate(
              revalidate.name(),
              revalidate.ranges().stream().map(ShortBounds::of).toList(),
              revalidate.token());
      default -> request;
    };
  }

  static Request.Scan of(Request.Scan scan) {
    return new Request.Scan(
        scan.keyspace(),
        scan.scan().within(of(scan.range())),
        scan.pages(),
        scan.withExpiries(),
        scan.omitsLeaseEnds());
  }

  private static Check of(Check check) {
    return check instanceof Check.RangeUnchanged it
        ? new Check.RangeUnchanged(it.keyspace(), of(it.range()), it.count(), it.digest())
        : check;
  }

  static KeyRange of(KeyRange range) {
    Bytes from = range.from();
    Bytes to = range.to();
    if (to != null && isLong(to)) {
      to = to.slice(0, BOUND_BYTES);
    }
    if (from == null || !isLong(from)) {
      return new KeyRange(from, to);
    }
    Bytes next = KeyRange.prefix(from.slice(0, KEY_BYTES)).to();
    if (next != null && (to == null || next.compareTo(to) < 0)) {
      return new KeyRange(next, to);
    }
    Bytes cut = from.slice(0, BOUND_BYTES);
    return new KeyRange(cut, cut);
  }
}
