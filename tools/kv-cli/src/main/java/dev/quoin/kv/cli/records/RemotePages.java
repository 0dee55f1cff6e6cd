package dev.quoin.kv.cli.records;

import dev.quoin.kv.Entry;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Page;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.internal.wire.ValueWithExpiry;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Reads the pages of a keyspace from nodes. Not thread-safe. */
final class RemotePages {
  private static final int MAX_LOOKUPS_IN_FLIGHT = 512;

  private final String keyspace;
  private final Function<Request, CompletableFuture<Response>> nodes;
  private boolean needsLookups;

  RemotePages(String keyspace, Function<Request, CompletableFuture<Response>> nodes) {
    this.keyspace = keyspace;
    this.nodes = nodes;
  }

  Page plain(Scan scan) {
    return read(scan, false);
  }

  /** Returns a page in which each value is a {@link ValueWithExpiry}. */
  Page withExpiries(Scan scan) {
    if (!needsLookups) {
      try {
        return read(scan, true);
      } catch (KvException e) {
        if (!e.isUnsupportedOperation()) {
          throw e;
        }
        // A cluster lacks such scans until its rolling upgrade is finished.
        needsLookups = true;
      }
    }
    Page page = plain(scan);
    List<Entry> entries = new ArrayList<>();
    for (int from = 0; from < page.entries().size(); from += MAX_LOOKUPS_IN_FLIGHT) {
      lookUp(
          page.entries()
              .subList(from, Math.min(page.entries().size(), from + MAX_LOOKUPS_IN_FLIGHT)),
          entries);
    }
    return new Page(entries, page.next());
  }

  private Page read(Scan scan, boolean withExpiries) {
    Response.Page page =
        (Response.Page)
            Futures.join(nodes.apply(new Request.Scan(keyspace, scan, 1, withExpiries)));
    List<Entry> entries = page.entries();
    return new Page(
        entries, page.more() ? scan.after(entries.getLast().key(), entries.size()) : null);
  }

  /** Adds the entries that still exist to {@code found}, with their expiries. */
  private void lookUp(List<Entry> entries, List<Entry> found) {
    List<CompletableFuture<Response>> lookups =
        entries.stream()
            .map(entry ->
                nodes.apply(new Request.GetExpiry(keyspace, entry.key(), ReadOptions.DEFAULT)))
            .toList();
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      Response.Lifetime lifetime = (Response.Lifetime) Futures.join(lookups.get(i));
      if (lifetime.exists()) {
        found.add(
            new Entry(
                entry.key(),
                new ValueWithExpiry(entry.value(), lifetime.expiresAtMillis()).encode(),
                entry.version()));
      }
    }
  }
}
