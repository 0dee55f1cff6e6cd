package dev.quoin.kv.tck.replication;

import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Page;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.tck.replication.SingleCopy.Defect;
import dev.quoin.kv.tck.replication.SingleCopy.Node;
import dev.quoin.kv.tck.replication.SingleCopy.WriteContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A client of a {@link SingleCopy}, which has only one keyspace. */
final class SingleCopyKv implements Kv {
  private final SingleCopy store;
  final List<Node> nodes;

  /** The highest write index that this session has seen. Guarded by the store. */
  long seen;

  SingleCopyKv(SingleCopy store, List<Node> nodes) {
    this.store = store;
    this.nodes = nodes;
  }

  @Override
  public Keyspace keyspace(String name) {
    return new Entries(name, Duration.ofSeconds(10));
  }

  @Override
  public Set<String> keyspaces() {
    return Set.of(ReplicatedStore.KEYSPACE);
  }

  @Override
  public void close() {}

  private final class Entries implements Keyspace {
    private final String name;
    private final Duration timeout;

    Entries(String name, Duration timeout) {
      this.name = name;
      this.timeout = timeout;
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public Duration timeout() {
      return timeout;
    }

    @Override
    public Keyspace withTimeout(Duration other) {
      return new Entries(name, other);
    }

    @Override
    public AsyncKeyspace async() {
      throw new UnsupportedOperationException("only blocking calls are supported");
    }

    private <T> T read(ReadOptions options, Function<NavigableMap<Bytes, Entry>, T> read) {
      Consistency level = options.consistency();
      return store.read(
          SingleCopyKv.this,
          level == null ? Consistency.LINEARIZABLE : level,
          System.nanoTime() + timeout.toNanos(),
          read);
    }

    private <T> T write(Function<WriteContext, T> write) {
      return store.write(SingleCopyKv.this, System.nanoTime() + timeout.toNanos(), write);
    }

    @Override
    public Optional<Entry> get(Bytes key, ReadOptions options) {
      return read(options, entries -> Optional.ofNullable(entries.get(key)));
    }

    @Override
    public Map<Bytes, Entry> getAll(Collection<Bytes> keys, ReadOptions options) {
      return read(
          options,
          entries -> {
            Map<Bytes, Entry> found = new LinkedHashMap<>();
            keys.stream()
                .filter(entries::containsKey)
                .forEach(key -> found.put(key, entries.get(key)));
            return found;
          });
    }

    @Override
    public Version put(Bytes key, Bytes value, PutOptions options) {
      return write(context -> {
        check(context, key, options.mustBeAbsent(), options.expectedVersion());
        return put(context, key, value);
      });
    }

    private static void check(
        WriteContext context, Bytes key, boolean mustBeAbsent, @Nullable Version expected) {
      Entry current = context.entries().get(key);
      if (mustBeAbsent
          ? current != null
          : expected != null && (current == null || !current.version().equals(expected))) {
        throw KvException.notApplied(ErrorCode.CONDITION_FAILED, "key " + key + ": " + current);
      }
    }

    private static Version put(WriteContext context, Bytes key, Bytes value) {
      context.entries().put(key, new Entry(key, value, context.version()));
      return context.version();
    }

    @Override
    public Optional<Version> putIfAbsent(Bytes key, Bytes value) {
      return unlessRefused(() -> put(key, value, PutOptions.ifAbsent()));
    }

    @Override
    public Optional<Version> compareAndSet(Bytes key, Version expected, Bytes value) {
      return unlessRefused(() -> put(key, value, PutOptions.ifVersion(expected)));
    }

    private static Optional<Version> unlessRefused(Supplier<Version> put) {
      try {
        return Optional.of(put.get());
      } catch (KvException e) {
        if (e.code() == ErrorCode.CONDITION_FAILED) {
          return Optional.empty();
        }
        throw e;
      }
    }

    @Override
    public boolean delete(Bytes key, DeleteOptions options) {
      return write(context -> {
        check(context, key, false, options.expectedVersion());
        return context.entries().remove(key) != null;
      });
    }

    @Override
    public long deleteRange(KeyRange range) {
      return write(context -> {
        long before = context.entries().size();
        context.entries().keySet().removeIf(range::contains);
        return before - context.entries().size();
      });
    }

    @Override
    public Version batch(Batch batch) {
      for (Batch.Write each : batch.writes()) {
        if (store.defect != Defect.CROSSES_ROUTES) {
          RouteRule.tag().checkOneRoute(name, batch.writes().get(0).key(), each.key());
        }
      }
      return write(context -> {
        for (Batch.Write each : batch.writes()) {
          if (each instanceof Batch.Put put) {
            put(context, put.key(), put.value());
          } else {
            context.entries().remove(each.key());
          }
          if (store.defect == Defect.DIRTY_BATCHES) {
            store.yieldLock();
          }
        }
        return context.version();
      });
    }

    @Override
    public Page scan(Scan scan) {
      return read(scan.readOptions(), entries -> page(entries, scan));
    }

    private Page page(NavigableMap<Bytes, Entry> entries, Scan scan) {
      List<Entry> page = new ArrayList<>();
      int bytes = 0;
      for (Entry entry : (scan.isReverse() ? entries.descendingMap() : entries).values()) {
        if (scan.range().contains(entry.key()) && page.size() < scan.limit()) {
          if (bytes >= scan.pageBytes()) {
            Scan next = scan.after(page.getLast().key(), page.size());
            boolean gap = store.defect == Defect.SCANS_WITH_GAPS && store.hasFaultyNode();
            return new Page(gap ? page.subList(1, page.size()) : page, next);
          }
          page.add(entry);
          bytes += entry.key().length() + entry.value().length();
        }
      }
      return new Page(page, null);
    }

    @Override
    public long count(KeyRange range) {
      return read(
          ReadOptions.DEFAULT,
          entries -> entries.keySet().stream().filter(range::contains).count());
    }
  }
}
