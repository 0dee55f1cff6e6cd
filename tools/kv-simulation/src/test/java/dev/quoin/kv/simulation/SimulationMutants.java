package dev.quoin.kv.simulation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.core.operation.CopyPage;
import dev.quoin.kv.core.snapshot.HeldSnapshot;
import dev.quoin.kv.simulation.Proxies.Interceptor;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.log.PhysicalLog;
import dev.quoin.kv.spi.log.PhysicalLogFactory;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.storage.Cursor;
import dev.quoin.kv.spi.storage.ScanRange;
import dev.quoin.kv.spi.storage.Snapshot;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Clusters with one defect each, which the simulation must detect within a few seeds. */
final class SimulationMutants {
  static final SimulationOptions FOR_TRANSACTIONS = SimulationOptions.defaults().shards(4);

  private static final String SESSIONS = "session";
  private static final String TRANSACTIONS = "transaction";

  private static final int DEFAULT_KEYSPACE = 1;

  /** The first key byte of the records that hold a prepared transaction's locks. */
  private static final int PREPARED = 1;

  private static final Check EMPTY_RANGE_CHECK =
      new Check.RangeUnchanged(
          Kv.DEFAULT_KEYSPACE, KeyRange.prefix(Bytes.utf8("no such key")), 0, 0);

  private SimulationMutants() {}

  static Map<String, SimulationOptions> all() {
    SimulationOptions base = SimulationOptions.defaults();
    Map<String, SimulationOptions> all = new LinkedHashMap<>();
    all.put("the log is not synced", log(base, Map.of("sync", (original, none) -> null)));
    all.put("an engine forgets sessions", batches(base, droppingPutsTo(SESSIONS)));
    all.put("an engine forgets one put in a hundred", batches(base, droppingOnePutIn(100)));
    all.put("an engine returns stale values", engine(base, staleReads()));
    all.put("linearizable reads go to any replica", requests(base, SimulationMutants::eventual));
    all.put(
        "strong writes are acknowledged by one replica", requests(base, SimulationMutants::fast));
    all.put("quorum reads ask one replica", requests(base, SimulationMutants::local));
    all.put("conditions are ignored", requests(base, SimulationMutants::unconditional));
    all.put("sessions are ignored", base.door(SimulationMutants::withoutSessions));

    all.put("a batch of writes in doubt is formed anew", base.door(SimulationMutants::regrouping));
    all.put("retries get new sequence numbers", base.door(SimulationMutants::withoutSequence));
    all.put("a watch leaves out one change in a hundred", base.door(withoutOneChangeIn(100)));
    all.put(
        "a split forgets the writes made during its copy",
        batches(base, untracked(DEFAULT_KEYSPACE)));
    all.put(
        "a split forgets the latest results of sessions",
        batches(base, untracked(CopyPage.SESSIONS)));
    return all;
  }

  /** Removes one table's keys from the changes that a split copies before its cutover. */
  private static Interceptor untracked(int table) {
    return (original, arguments) -> {
      if (!((Table) Objects.requireNonNull(arguments[0])).name().equals("changed")) {
        return original.call(arguments);
      }
      Bytes key = (Bytes) Objects.requireNonNull(arguments[1]);
      BinaryReader in =
          new BinaryReader(
              Bytes.copyOf(MetaRecord.open(key, (Bytes) Objects.requireNonNull(arguments[2]))),
              "keys");
      BinaryWriter out = new BinaryWriter();
      while (in.remaining() > 0) {
        long number = in.number();
        Bytes changed = in.bytes("key", in.remaining());
        if (number != table + 1) {
          out.number(number).bytes(changed);
        }
      }
      return original.call(arguments[0], key, MetaRecord.seal(key, out.finish()));
    };
  }

  /** Returns the mutants that only clients with transactions can detect. */
  static Map<String, SimulationOptions> ofTransactions() {
    SimulationOptions base = FOR_TRANSACTIONS;
    Map<String, SimulationOptions> all = new LinkedHashMap<>();
    all.put("locks are lost by a restart", batches(base, withoutLocks()));
    all.put("a transaction is decided twice", base.door(SimulationMutants::withoutSessions));
    all.put("each shard takes its snapshot when it is first read", engine(base, lateSnapshots()));
    all.put("ranges are not checked", requests(base, SimulationMutants::withoutRanges));
    all.put("a counter that had enough is not checked", counters(base, true));
    all.put("a counter that had too little is not checked", counters(base, false));
    return all;
  }

  /** Returns the mutants that return right results, and that only the ordinary service detects. */
  static Map<String, SimulationOptions> ofResources() {
    SimulationOptions base = SimulationOptions.defaults();
    Map<String, SimulationOptions> all = new LinkedHashMap<>();
    all.put("tombstones are never purged", batches(base, "delete", keepingVisits()));
    all.put(
        "the log is never compacted", log(base, Map.of("dropBefore", (original, none) -> null)));
    return all;
  }

  /**
   * An eventual replica deletes a row only to purge it. Only the keys of visits begin with a tag.
   */
  private static Interceptor keepingVisits() {
    return (original, arguments) ->
        ((Bytes) Objects.requireNonNull(arguments[1])).toUtf8().matches("\\{\\d+}\\d+")
            ? null
            : original.call(arguments);
  }

  /** Postpones only the snapshots of clients, not those of transfers or comparisons. */
  private static Map<String, Interceptor> lateSnapshots() {
    return Map.of(
        "snapshot",
        (original, none) -> {
          boolean isOfClient =
              StackWalker.getInstance()
                  .walk(frames ->
                      frames.anyMatch(it ->
                          it.getClassName().equals(HeldSnapshot.class.getName())
                              && it.getMethodName().equals("<init>")));
          Snapshot first = (Snapshot) Objects.requireNonNull(original.call(none));
          return isOfClient ? new LateSnapshot(first, original) : first;
        });
  }

  private static final class LateSnapshot implements Snapshot {
    private Snapshot snapshot;
    private Proxies.@Nullable Original retake;

    LateSnapshot(Snapshot first, Proxies.Original retake) {
      this.snapshot = first;
      this.retake = retake;
    }

    private Snapshot late() {
      if (retake != null) {
        snapshot.close();
        try {
          snapshot = (Snapshot) Objects.requireNonNull(retake.call());
        } catch (KvException e) {
          throw e;
        } catch (Throwable e) {
          throw new IllegalStateException(e);
        }
        retake = null;
      }
      return snapshot;
    }

    @Override
    public @Nullable Bytes get(Table table, Bytes key) {
      return late().get(table, key);
    }

    @Override
    public Cursor scan(Table table, ScanRange range) {
      return late().scan(table, range);
    }

    @Override
    public void close() {
      snapshot.close();
    }
  }

  static SimulationOptions log(SimulationOptions base, Map<String, Interceptor> methods) {
    PhysicalLogFactory real = base.log();
    return base.log((directory, platform) ->
        Proxies.intercept(PhysicalLog.class, real.open(directory, platform), methods));
  }

  static SimulationOptions engine(SimulationOptions base, Map<String, Interceptor> methods) {
    StorageEngineFactory real = new MmapEngineFactory();
    Interceptor open =
        (original, arguments) ->
            Proxies.intercept(
                StorageEngine.class,
                (StorageEngine) Objects.requireNonNull(original.call(arguments)),
                methods);
    return base.engine(Proxies.intercept(StorageEngineFactory.class, real, Map.of("open", open)));
  }

  /** Intercepts the puts of write batches. */
  private static SimulationOptions batches(SimulationOptions base, Interceptor put) {
    return batches(base, "put", put);
  }

  private static SimulationOptions batches(
      SimulationOptions base, String method, Interceptor interceptor) {
    Map<Object, Object> real = Collections.synchronizedMap(new IdentityHashMap<>());
    Interceptor make =
        (original, arguments) -> {
          WriteBatch batch = (WriteBatch) Objects.requireNonNull(original.call(arguments));
          WriteBatch changed =
              Proxies.intercept(WriteBatch.class, batch, Map.of(method, interceptor));
          real.put(changed, batch);
          return changed;
        };
    Interceptor write =
        (original, arguments) -> original.call(real.get(arguments[0]), arguments[1]);
    return engine(base, Map.of("newBatch", make, "write", write));
  }

  private static Interceptor droppingPutsTo(String table) {
    return (original, arguments) ->
        ((Table) Objects.requireNonNull(arguments[0])).name().equals(table)
            ? null
            : original.call(arguments);
  }

  private static Interceptor withoutLocks() {
    return (original, arguments) ->
        ((Table) Objects.requireNonNull(arguments[0])).name().equals(TRANSACTIONS)
                && ((Bytes) Objects.requireNonNull(arguments[1])).byteAt(0) == PREPARED
            ? null
            : original.call(arguments);
  }

  private static Interceptor droppingOnePutIn(int count) {
    int[] puts = new int[1];
    return (original, arguments) -> ++puts[0] % count == 0 ? null : original.call(arguments);
  }

  private static Map<String, Interceptor> staleReads() {
    Map<Bytes, Object> before = new HashMap<>();
    int[] reads = new int[1];
    return Map.of(
        "get",
        (original, arguments) -> {
          Object found = original.call(arguments);
          Bytes key = (Bytes) Objects.requireNonNull(arguments[1]);
          if (found == null || !key.toUtf8().startsWith("key")) {
            return found;
          }
          Object older = before.put(key, found);
          return older != null && ++reads[0] % 20 == 0 ? older : found;
        });
  }

  private static SimulationOptions requests(SimulationOptions base, UnaryOperator<Request> change) {
    return base.door(handler ->
        (context, request, responder) -> handler.handle(context, change.apply(request), responder));
  }

  private static Request eventual(Request request) {
    return request instanceof Request.Get get
        ? new Request.Get(get.keyspace(), get.key(), ReadOptions.of(Consistency.EVENTUAL))
        : request;
  }

  private static Request fast(Request request) {
    return request instanceof Request.Put put && put.options().acknowledgement() != null
        ? new Request.Put(put.keyspace(), put.key(), put.value(), PutOptions.ALWAYS)
        : request;
  }

  private static Request local(Request request) {
    return request instanceof Request.Get get && get.consistency() == Consistency.QUORUM
        ? new Request.Get(get.keyspace(), get.key(), ReadOptions.of(Consistency.LOCAL))
        : request;
  }

  private static Request unconditional(Request request) {
    return request instanceof Request.Put put
        ? new Request.Put(put.keyspace(), put.key(), put.value(), PutOptions.ALWAYS)
        : request;
  }

  /** Removes one bound from the checks of counters, except from those that no value can pass. */
  private static SimulationOptions counters(SimulationOptions base, boolean removesMin) {
    UnaryOperator<Check> widen =
        check ->
            check instanceof Check.CounterBetween old && old.min() <= old.max()
                ? new Check.CounterBetween(
                    old.keyspace(),
                    old.key(),
                    removesMin ? Long.MIN_VALUE : old.min(),
                    removesMin ? old.max() : Long.MAX_VALUE)
                : check;
    return requests(
        base,
        request ->
            request instanceof Request.Transact transact
                ? new Request.Transact(
                    transact.checks().stream().map(widen).toList(),
                    transact.then(),
                    transact.otherwise())
                : request);
  }

  private static Request withoutRanges(Request request) {
    return request instanceof Request.Transact transact
        ? new Request.Transact(
            transact.checks().stream()
                .map(check -> check instanceof Check.RangeUnchanged ? EMPTY_RANGE_CHECK : check)
                .toList(),
            transact.then(),
            transact.otherwise())
        : request;
  }

  private static RequestHandler withoutSessions(RequestHandler handler) {
    return (context, request, responder) ->
        handler.handle(
            request.isWrite() ? context.withSession(RequestContext.NO_SESSION, 0, 0) : context,
            request,
            responder);
  }

  /** No session recognizes a batch that has been formed anew. Single writes keep theirs. */
  private static RequestHandler regrouping(RequestHandler handler) {
    RequestHandler forgetful = withoutSessions(handler);
    return (context, request, responder) ->
        (request instanceof Request.WriteAll ? forgetful : handler)
            .handle(context, request, responder);
  }

  private static UnaryOperator<RequestHandler> withoutOneChangeIn(int count) {
    int[] changes = new int[1];
    Interceptor answer =
        (original, arguments) ->
            arguments[0] instanceof Response.Seen seen
                    && seen.response() instanceof Response.Changes delivered
                ? original.call(
                    new Response.Seen(
                        without(delivered, changed -> ++changes[0] % count == 0), seen.token()),
                    arguments[1])
                : original.call(arguments);
    return handler ->
        (context, request, responder) ->
            handler.handle(
                context,
                request,
                Proxies.intercept(Responder.class, responder, Map.of("answer", answer)));
  }

  private static Response without(Response.Changes delivered, Predicate<Response.Changed> which) {
    return new Response.Changes(
        delivered.keyspace(),
        delivered.parts().stream()
            .map(part ->
                new Response.Changes.Part(
                    part.group(),
                    part.position(),
                    part.changes().stream().filter(which.negate()).toList()))
            .toList());
  }

  private static RequestHandler withoutSequence(RequestHandler handler) {
    long[] last = {1L << 40};
    return (context, request, responder) ->
        handler.handle(
            context.session() != RequestContext.NO_SESSION
                ? context.withSession(context.session(), ++last[0], context.acknowledged())
                : context,
            request,
            responder);
  }

  /** Reports every range deletion that fails with UNAVAILABLE as NOT_APPLIED. */
  static RequestHandler inferringOutcomes(RequestHandler handler) {
    Interceptor fail =
        (original, arguments) ->
            arguments[0] instanceof KvException failure && failure.code() == ErrorCode.UNAVAILABLE
                ? original.call(KvException.notApplied(failure.code(), "unavailable", failure))
                : original.call(arguments);
    return (context, request, responder) ->
        handler.handle(
            context,
            request,
            request instanceof Request.DeleteRange
                ? Proxies.intercept(Responder.class, responder, Map.of("fail", fail))
                : responder);
  }
}
