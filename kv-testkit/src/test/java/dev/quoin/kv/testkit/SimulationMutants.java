package dev.quoin.kv.testkit;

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
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.log.PhysicalLog;
import dev.quoin.kv.spi.log.PhysicalLogFactory;
import dev.quoin.kv.spi.message.Check;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.spi.storage.StorageEngineFactory;
import dev.quoin.kv.spi.storage.Table;
import dev.quoin.kv.spi.storage.WriteBatch;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.testkit.Changed.Instead;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Clusters with a defect each, none of which may survive a few seeds. */
final class SimulationMutants {
  private static final String SESSIONS = "session";
  private static final String TRANSACTIONS = "transaction";

  private static final int DEFAULT_KEYSPACE = 1;

  /** What the keys of the records begin with that say what is held. */
  private static final int PREPARED = 1;

  private static final Check NOTHING =
      new Check.RangeUnchanged(
          Kv.DEFAULT_KEYSPACE, KeyRange.prefix(Bytes.utf8("no such key")), 0, 0);

  private SimulationMutants() {}

  static Map<String, SimulationOptions> all() {
    SimulationOptions sound = SimulationOptions.usual();
    Map<String, SimulationOptions> all = new LinkedHashMap<>();
    all.put("the log is not synced", log(sound, Map.of("sync", (original, none) -> null)));
    all.put("an engine forgets sessions", batches(sound, notInto(SESSIONS)));
    all.put("an engine forgets one put in a hundred", batches(sound, oneLostIn(100)));
    all.put("an engine reads what was there before", engine(sound, staleReads()));
    all.put("reads ask whatever replica there is", requests(sound, SimulationMutants::eventual));
    all.put("strong writes are fast ones", requests(sound, SimulationMutants::fast));
    all.put("quorum reads ask one replica", requests(sound, SimulationMutants::local));
    all.put("conditions are ignored", requests(sound, SimulationMutants::unconditional));
    all.put("sessions are ignored", sound.door(SimulationMutants::withoutSessions));

    all.put("every write is a new one", sound.door(SimulationMutants::withoutSequence));
    all.put("a watch leaves out one change in a hundred", sound.door(withoutOneChangeIn(100)));
    all.put(
        "a split forgets the writes made during its copy",
        batches(sound, untracked(DEFAULT_KEYSPACE)));
    all.put(
        "a split forgets the latest results of sessions",
        batches(sound, untracked(CopyPage.SESSIONS)));
    return all;
  }

  /** Removes one table's keys from the changes that a split copies before its cutover. */
  private static Instead untracked(int table) {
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

  /** Returns those that clients notice who make transactions. */
  static Map<String, SimulationOptions> ofTransactions() {
    SimulationOptions sound = SimulationOptions.usual().shards(4);
    Map<String, SimulationOptions> all = new LinkedHashMap<>();
    all.put("locks are lost by a restart", batches(sound, withoutLocks()));
    all.put("a transaction is decided twice", sound.door(SimulationMutants::withoutSessions));
    all.put("ranges are not checked", requests(sound, SimulationMutants::withoutRanges));
    return all;
  }

  static SimulationOptions log(SimulationOptions sound, Map<String, Instead> methods) {
    PhysicalLogFactory real = sound.log();
    return sound.log(
        (directory, platform) ->
            Changed.of(PhysicalLog.class, real.open(directory, platform), methods));
  }

  private static SimulationOptions engine(SimulationOptions sound, Map<String, Instead> methods) {
    StorageEngineFactory real = new MmapEngineFactory();
    Instead open =
        (original, arguments) ->
            Changed.of(
                StorageEngine.class,
                (StorageEngine) Objects.requireNonNull(original.call(arguments)),
                methods);
    return sound.engine(Changed.of(StorageEngineFactory.class, real, Map.of("open", open)));
  }

  /** Changes what is put into batches. */
  private static SimulationOptions batches(SimulationOptions sound, Instead put) {
    Map<Object, Object> real = Collections.synchronizedMap(new IdentityHashMap<>());
    Instead make =
        (original, arguments) -> {
          WriteBatch batch = (WriteBatch) Objects.requireNonNull(original.call(arguments));
          WriteBatch changed = Changed.of(WriteBatch.class, batch, Map.of("put", put));
          real.put(changed, batch);
          return changed;
        };
    Instead write = (original, arguments) -> original.call(real.get(arguments[0]), arguments[1]);
    return engine(sound, Map.of("newBatch", make, "write", write));
  }

  private static Instead notInto(String table) {
    return (original, arguments) ->
        ((Table) Objects.requireNonNull(arguments[0])).name().equals(table)
            ? null
            : original.call(arguments);
  }

  private static Instead withoutLocks() {
    return (original, arguments) ->
        ((Table) Objects.requireNonNull(arguments[0])).name().equals(TRANSACTIONS)
                && ((Bytes) Objects.requireNonNull(arguments[1])).byteAt(0) == PREPARED
            ? null
            : original.call(arguments);
  }

  private static Instead oneLostIn(int count) {
    int[] puts = new int[1];
    return (original, arguments) -> ++puts[0] % count == 0 ? null : original.call(arguments);
  }

  private static Map<String, Instead> staleReads() {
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

  private static SimulationOptions requests(
      SimulationOptions sound, UnaryOperator<Request> change) {
    return sound.door(
        handler ->
            (context, request, responder) ->
                handler.handle(context, change.apply(request), responder));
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

  private static Request withoutRanges(Request request) {
    return request instanceof Request.Transact transact
        ? new Request.Transact(
            transact.checks().stream()
                .map(check -> check instanceof Check.RangeUnchanged ? NOTHING : check)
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

  private static UnaryOperator<RequestHandler> withoutOneChangeIn(int count) {
    int[] changes = new int[1];
    Instead answer =
        (original, arguments) ->
            arguments[0] instanceof Response.Seen seen
                    && seen.response() instanceof Response.Changes told
                ? original.call(
                    new Response.Seen(
                        without(told, changed -> ++changes[0] % count == 0), seen.token()),
                    arguments[1])
                : original.call(arguments);
    return handler ->
        (context, request, responder) ->
            handler.handle(
                context, request, Changed.of(Responder.class, responder, Map.of("answer", answer)));
  }

  private static Response without(Response.Changes told, Predicate<Response.Changed> which) {
    return new Response.Changes(
        told.keyspace(),
        told.parts().stream()
            .map(
                part ->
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
    Instead fail =
        (original, arguments) ->
            arguments[0] instanceof KvException why && why.code() == ErrorCode.UNAVAILABLE
                ? original.call(KvException.notApplied(why.code(), "unavailable", why))
                : original.call(arguments);
    return (context, request, responder) ->
        handler.handle(
            context,
            request,
            request instanceof Request.DeleteRange
                ? Changed.of(Responder.class, responder, Map.of("fail", fail))
                : responder);
  }
}
