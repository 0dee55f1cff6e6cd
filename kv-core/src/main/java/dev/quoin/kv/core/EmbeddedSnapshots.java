package dev.quoin.kv.core;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.core.operation.EmptyKeyspace;
import dev.quoin.kv.core.operation.KeyspaceReader;
import dev.quoin.kv.core.operation.Query;
import dev.quoin.kv.core.operation.SnapshotQuery;
import dev.quoin.kv.core.snapshot.HeldSnapshot;
import dev.quoin.kv.core.snapshot.HeldSnapshots;
import dev.quoin.kv.internal.store.SnapshotRequests;
import dev.quoin.kv.internal.wire.SnapshotToken;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Executes the requests for snapshots on an embedded store. Thread-safe. */
record EmbeddedSnapshots(EmbeddedStore store) implements SnapshotRequests {
  @Override
  public Response execute(Request request, Duration timeout) {
    long nanos = Arguments.nanos(timeout);
    RequestContext context = RequestContext.until(store.clock.nanos() + nanos);
    return request instanceof Request.OpenSnapshot
        ? store.snapshots.openInTurn(nanos, () -> execute(context, request))
        : execute(context, request);
  }

  @Override
  public <T extends @Nullable Object> T inRead(Supplier<T> function) {
    return HeldSnapshots.<T>inRead(function);
  }

  /** Executes a client's request, which fails at once if there is no room for its snapshot. */
  Response execute(RequestContext context, Request request) {
    store.checkOpen();
    return switch (request) {
      case Request.OpenSnapshot open -> open(context, open);
      case Request.ReadSnapshot read ->
          read(context, SnapshotToken.decode(read.snapshot()), read.read());
      case Request.CloseSnapshot close -> close(context, close);
      default -> throw new IllegalArgumentException("not a request for a snapshot: " + request);
    };
  }

  private Response close(RequestContext context, Request.CloseSnapshot close) {
    SnapshotQuery.Id id = SnapshotQuery.Id.of(SnapshotToken.of(close), context);
    if (SnapshotToken.isRenewal(close)) {
      store.snapshots.renew(id);
    } else {
      store.snapshots.end(id);
    }
    return Response.Done.INSTANCE;
  }

  private Response open(RequestContext context, Request.OpenSnapshot open) {
    Arguments.checkSnapshot(open);
    store.snapshots.prepare(store.engine);
    Map<String, Integer> numbers = new TreeMap<>();
    HeldSnapshot snapshot;
    store.locks.lock(store.locks.all(), new Deadline(store.clock, context.deadlineNanos()));
    try {
      snapshot = take(open, numbers);
    } finally {
      store.locks.unlock(store.locks.all());
    }
    long low = store.options.platform().random().nextLong();
    SnapshotToken token =
        new SnapshotToken("", snapshot.time(), low, snapshot.time(), numbers, Bytes.EMPTY);
    store.snapshots.add(SnapshotQuery.Id.of(token, context), snapshot, open.lifetimeMillis());
    return new Response.SnapshotOpened(token.encode());
  }

  private HeldSnapshot take(Request.OpenSnapshot open, Map<String, Integer> numbers) {
    List<SnapshotQuery.Part> parts = new ArrayList<>();
    Map<Integer, KeyspaceReader> readers = new HashMap<>();
    for (Request.OpenSnapshot.Part part : open.parts()) {
      KeyspaceTable table = store.directory.find(part.keyspace());
      int number = table == null ? SnapshotToken.ABSENT : table.route().number();
      numbers.put(part.keyspace(), number);
      if (table != null) {
        parts.add(new SnapshotQuery.Part(number, part.range()));
        readers.put(number, table.reader());
      }
    }
    return new HeldSnapshot(
        store.engine, parts, readers::get, store.expiries.isInUse(), store.revisions.time()::now);
  }

  private Response read(RequestContext context, SnapshotToken token, Request read) {
    String name = String.valueOf(read.keyspace());
    KeyspaceTable current = store.directory.find(name);
    KeyspaceRoute keyspace = token.find(name, current == null ? null : current.route());
    if (keyspace == null) {
      return EmptyKeyspace.respond(read, store.options.keyLimitBytes());
    }
    Deadline deadline = new Deadline(store.clock, context.deadlineNanos());
    try (var memory = EmbeddedStore.WORKING_MEMORY.reserve(deadline.remainingNanos())) {
      Query query = Query.of(keyspace, read).metered((entries, bytes) -> memory.growTo(bytes));
      return store.snapshots.read(
          new SnapshotQuery.Read(SnapshotQuery.Id.of(token, context), token.time(), query),
          () -> deadline.check(Outcome.NOT_APPLIED));
    } catch (KvException e) {
      if (e.code() == ErrorCode.HISTORY_GONE) {
        // Closing the store ends its snapshots too, and then reading again cannot help.
        store.checkOpen();
      }
      throw e;
    }
  }
}
