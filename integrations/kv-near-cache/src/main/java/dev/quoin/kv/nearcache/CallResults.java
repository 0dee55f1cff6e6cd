package dev.quoin.kv.nearcache;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import dev.quoin.kv.internal.store.CallObserver;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Passes what a client learns about keys to its near cache, whichever view made the call. A write
 * invalidates its keys, and a read those that it contradicts. No result fills the cache, because
 * only a load reveals how long an entry lives. Thread-safe.
 */
final class CallResults implements CallObserver {
  private final Slots slots;

  CallResults(Slots slots) {
    this.slots = slots;
  }

  @Override
  public void ended(Request request, @Nullable Response response) {
    if (request instanceof Request.ReadSnapshot snapshot) {
      ended(snapshot.read(), response);
    } else if (request.isWrite()) {
      invalidate(request);
      if (request instanceof Request.Transact transaction) {
        checked(transaction, response);
      }
    } else if (response != null && slots.keyspace().equals(request.keyspace())) {
      read(request, response);
    }
  }

  /** Invalidates the keys that a request or its parts may have changed or read. */
  private void invalidate(Request request) {
    request.subrequests().forEach(this::invalidate);
    RequestType type = request.type();
    if (type.scope() == RequestType.Scope.PARTS
        || !slots.keyspace().equals(request.namedKeyspace())) {
      return;
    }
    request.keys().forEach(slots::invalidate);
    if (type == RequestType.DELETE_RANGE || type == RequestType.DROP_KEYSPACE) {
      slots.invalidate(Objects.requireNonNullElse(request.range(), KeyRange.all()));
    }
  }

  /** A range check adds nothing to the scan that it comes from. */
  private void checked(Request.Transact transaction, @Nullable Response response) {
    boolean hasSucceeded =
        response instanceof Response.Transacted result
            && result.failedCheck() == Response.Transacted.SUCCEEDED;
    for (Check check : transaction.checks()) {
      if (check instanceof Check.OfKey one && slots.keyspace().equals(one.keyspace())) {
        if (hasSucceeded && one instanceof Check.Unchanged unchanged) {
          slots.observe(one.key(), unchanged.version());
        } else {
          slots.invalidate(one.key());
        }
      }
    }
  }

  private void read(Request request, Response response) {
    if (request instanceof Request.Get get && response instanceof Response.Found found) {
      observe(get.key(), found.entry());
    } else if (request instanceof Request.Load load && response instanceof Response.Loaded found) {
      observe(load.key(), found.entry());
    } else if (request instanceof Request.GetAll all
        && response instanceof Response.Entries found) {
      observeAll(all.keys(), found.entries());
    } else if (request instanceof Request.Scan scan && response instanceof Response.Page page) {
      observeAll(slots.keysIn(covered(scan.scan(), page)), page.entries());
    } else if (request instanceof Request.Count count && response instanceof Response.Counted all) {
      counted(count.range(), all.count());
    } else if (response instanceof Response.Changes changes) {
      changes.parts().forEach(part -> part.changes().forEach(this::changed));
    } else {
      // The result, such as an expiry, has no version to compare.
      invalidate(request);
    }
  }

  private void observe(Bytes key, @Nullable Entry entry) {
    slots.observe(key, entry == null ? null : entry.version());
  }

  private void observeAll(Collection<Bytes> keys, List<Entry> found) {
    if (!keys.isEmpty()) {
      Map<Bytes, Version> versions = new HashMap<>();
      found.forEach(entry -> versions.put(entry.key(), entry.version()));
      keys.forEach(key -> slots.observe(key, versions.get(key)));
    }
  }

  /** Returns the range in which a page lists every entry. */
  private static KeyRange covered(Scan scan, Response.Page page) {
    List<Entry> entries = page.entries();
    if (!page.more() && entries.size() < scan.limit()) {
      return scan.range();
    } else if (entries.isEmpty()) {
      return KeyRange.lessThan(Bytes.EMPTY);
    }
    Bytes last = entries.getLast().key();
    return scan.isReverse()
        ? new KeyRange(last, scan.range().to())
        : new KeyRange(scan.range().from(), KeyRange.after(last));
  }

  /** A count names no key, unless it is zero or its range has only one. */
  private void counted(KeyRange range, long count) {
    Bytes from = range.from();
    if (count == 0) {
      observeAll(slots.keysIn(range), List.of());
    } else if ((from != null && range.equals(KeyRange.single(from)))
        || (count < slots.size()
            && slots.keysIn(range).stream().filter(slots::hasEntry).count() > count)) {
      slots.invalidate(range);
    }
  }

  private void changed(Response.Changed change) {
    slots.observe(change.key(), change.value() == null ? null : change.version());
  }
}
