package dev.quoin.kv.tck.search;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.OpenTransaction;
import dev.quoin.kv.Page;
import dev.quoin.kv.Reads;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Transaction;
import dev.quoin.kv.TypedTransaction;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Generates transaction functions, some of which throw or meet a concurrent write. */
final class FunctionSteps {
  private static final ErrorCode THROWN = ErrorCode.CANCELLED;

  /** A call inside a function. */
  private record Call(
      String text,
      BiFunction<Run, ModelDraft, Object> onModel,
      BiFunction<Run, Transaction, Object> onStore) {
    static Call write(
        String text, BiConsumer<Run, ModelDraft> onModel, BiConsumer<Run, Transaction> onStore) {
      return new Call(
          text,
          (run, draft) -> {
            onModel.accept(run, draft);
            return Expected.DONE;
          },
          (run, tx) -> {
            onStore.accept(run, tx);
            return Expected.DONE;
          });
    }

    @Override
    public String toString() {
      return text;
    }
  }

  /**
   * A write by another caller, just before the first attempt commits.
   *
   * @param value null for a delete
   */
  private record Rival(Id id, @Nullable Bytes value) {
    Object onModel(ModelDraft draft) {
      return value == null ? draft.delete(id) : draft.put(id, value, Expiry.NEVER);
    }

    Object onStore(Kv kv) {
      Keyspace keyspace = kv.keyspace(id.keyspace());
      return value == null ? keyspace.delete(id.key()) : keyspace.put(id.key(), value);
    }

    @Override
    public String toString() {
      return value == null ? Step.call("delete", id) : Step.call("put", id, value);
    }
  }

  private final Inputs inputs;
  private final boolean isAsync;
  private final boolean usesHandle;
  private final @Nullable Rival rival;

  /** The keys of the calls so far. Later calls prefer them, so that they build on each other. */
  private final List<Id> used = new ArrayList<>();

  /** Chooses how one function runs. */
  FunctionSteps(Inputs inputs) {
    this.inputs = inputs;
    int kind = inputs.below(6);
    this.isAsync = kind == 0;
    this.usesHandle = kind > 3;
    this.rival =
        inputs.oneIn(4)
            ? new Rival(
                new Id(inputs.keyspace(), inputs.validKey()),
                inputs.oneIn(3) ? null : inputs.value())
            : null;
    if (rival != null && inputs.oneIn(2)) {
      used.add(rival.id());
    }
  }

  Step next() {
    boolean checksAfterwards = inputs.oneIn(2);
    return Step.ofParts(
        inputs.some(8, this::call),
        calls ->
            new Step(
                Step.call(isAsync ? "transactAsync" : usesHandle ? "begin" : "transact", calls)
                    + (rival == null ? "" : " racing with " + rival)
                    + (checksAfterwards ? ", then read its keys" : ""),
                run -> {
                  execute(run, calls);
                  if (checksAfterwards) {
                    CapacitySteps.awaitEvictions(run);
                    used.stream().distinct().forEach(run::checkEntry);
                  }
                }));
  }

  private void execute(Run run, List<Call> all) {
    // The store may report a failed write only at the commit, so the function ends with it.
    int accepted = countAccepted(run, run.model.begin(), all);
    List<Call> calls = all.subList(0, Math.min(all.size(), accepted + 1));
    AtomicReference<@Nullable Rival> pending =
        new AtomicReference<>(accepted == all.size() && canRace(run, all) ? rival : null);
    Function<Transaction, List<Object>> function =
        tx -> {
          List<Object> results = calls.stream().map(call -> call.onStore.apply(run, tx)).toList();
          Rival write = pending.getAndSet(null);
          if (write != null) {
            run.check(write::onModel, () -> write.onStore(run.kv()));
          }
          return results;
        };
    Supplier<Object> result =
        replay(() ->
            isAsync
                ? run.stack.await(run.kv().transactAsync(function))
                : usesHandle ? inHandle(run.kv(), function) : run.kv().transact(function));
    run.check(draft -> calls.stream().map(call -> call.onModel.apply(run, draft)).toList(), result);
  }

  /** Retries as a framework would. */
  private static List<Object> inHandle(Kv kv, Function<Transaction, List<Object>> function) {
    for (boolean isFirst = true; ; isFirst = false) {
      OpenTransaction tx = kv.begin();
      try {
        List<Object> results = function.apply(tx);
        if (isFirst) {
          tx.commit();
        } else {
          tx.commit(Duration.ofSeconds(30));
        }
        return results;
      } catch (KvException e) {
        if (e.code() != ErrorCode.CONFLICT) {
          throw e;
        }
      } finally {
        tx.rollback();
        tx.close();
      }
    }
  }

  /**
   * The plain reads of a handle are unchecked, unless a rival's write or an expiry comes between
   * them. Unchecked reads would then show no single instant.
   */
  private Reads reads(Run run, Transaction tx) {
    return rival == null && run.race == null && tx instanceof OpenTransaction open
        ? open.unchecked()
        : tx;
  }

  /**
   * Returns whether the function must succeed, and be ordered after the rival. One that only reads
   * may be ordered before it, and an eviction could come between the two.
   */
  private boolean canRace(Run run, List<Call> calls) {
    if (rival == null || run.race != null || !run.model.capacities.isEmpty()) {
      return false;
    }
    ModelDraft alone = run.model.begin();
    countAccepted(run, alone, calls);
    ModelDraft second = run.model.begin();
    rival.onModel(second);
    return !alone.writes().isEmpty() && countAccepted(run, second, calls) == calls.size();
  }

  /**
   * Makes a call now, so that the rival reaches the model first, and keeps its result or failure.
   */
  private static Supplier<Object> replay(Supplier<Object> call) {
    try {
      Object result = call.get();
      return () -> result;
    } catch (KvException e) {
      return () -> {
        throw e;
      };
    }
  }

  /** Returns the number of calls before the first one that the model rejects. */
  private static int countAccepted(Run run, ModelDraft draft, List<Call> calls) {
    for (int i = 0; i < calls.size(); i++) {
      try {
        var _ = calls.get(i).onModel.apply(run, draft);
      } catch (KvException e) {
        return i;
      }
    }
    return calls.size();
  }

  private Call call() {
    Id id = used.isEmpty() || inputs.oneIn(2) ? inputs.id() : inputs.pick(used);
    used.add(id);
    String name = id.keyspace();
    Bytes key = id.key();
    Bytes value = inputs.value();
    boolean isTyped = inputs.oneIn(3);
    String on = name + (isTyped ? ".in(tx)." : ".");
    if (inputs.oneIn(60)) {
      return new Call("throw", (run, draft) -> fail(), (run, tx) -> fail());
    }
    return switch (inputs.below(15)) {
      case 0 ->
          new Call(
              Step.call(on + "get", key),
              (run, draft) -> draft.get(id),
              (run, tx) -> isTyped ? typed(run, tx, name).get(key) : reads(run, tx).get(name, key));
      case 1 -> {
        List<Bytes> keys = inputs.some(4, inputs::key);
        yield new Call(
            Step.call(on + "getAll", keys),
            (run, draft) -> draft.getAll(name, keys),
            (run, tx) ->
                isTyped ? typed(run, tx, name).getAll(keys) : reads(run, tx).getAll(name, keys));
      }
      case 2, 3, 4 -> {
        Argument<Scan> scan = inputs.scanWithoutOptions();
        yield new Call(
            Step.call(on + "scan", scan),
            (run, draft) -> RangeSteps.scan(draft, name, scan.in(run), isTyped),
            (run, tx) ->
                Pages.all(
                    scan.in(run),
                    page ->
                        checkFilled(
                            isTyped
                                ? typed(run, tx, name).scan(page)
                                : scan(run, tx, name, page))));
      }
      case 5 ->
          Call.write(
              Step.call(on + "put", key, value),
              (run, draft) -> draft.put(id, value, Expiry.NEVER),
              isTyped
                  ? (run, tx) -> typed(run, tx, name).put(key, value)
                  : (run, tx) -> tx.put(name, key, value));
      case 6, 7, 8 -> {
        Argument<Expiry> expiry = inputs.expiry();
        yield Call.write(
            Step.call(on + "put", key, value, expiry),
            (run, draft) -> draft.put(id, value, expiry.in(run)),
            isTyped
                ? (run, tx) -> typed(run, tx, name).put(key, value, expiry.in(run))
                : (run, tx) -> tx.put(name, key, value, expiry.in(run)));
      }
      case 9 ->
          Call.write(
              Step.call(on + "delete", key),
              (run, draft) -> draft.delete(id),
              isTyped
                  ? (run, tx) -> typed(run, tx, name).delete(key)
                  : (run, tx) -> tx.delete(name, key));
      case 10, 11, 12 -> {
        long amount = inputs.amount();
        yield new Call(
            Step.call(on + "tryDecrement", key, amount),
            (run, draft) -> draft.tryDecrement(id, amount),
            (run, tx) ->
                isTyped
                    ? typed(run, tx, name).tryDecrement(key, amount)
                    : tx.tryDecrement(name, key, amount));
      }
      default -> {
        long delta = inputs.delta();
        yield Call.write(
            Step.call(on + "increment", key, delta),
            (run, draft) -> draft.increment(id, delta),
            isTyped
                ? (run, tx) -> typed(run, tx, name).increment(key, delta)
                : (run, tx) -> tx.increment(name, key, delta));
      }
    };
  }

  private Page scan(Run run, Transaction tx, String name, Scan scan) {
    Reads reads = reads(run, tx);
    if (scan.isKeysOnly()) {
      return reads.scanAll(name, List.of(Scan.all().limit(1).keysOnly(), scan)).getLast();
    }
    return reads instanceof Transaction checked ? checked.scan(name, scan) : reads.scan(name, scan);
  }

  private Object checkFilled(Object page) {
    if (inputs.has(Capability.FILLED_PAGES)
        && page instanceof Page plain
        && plain.entries().isEmpty()
        && plain.next() != null) {
      throw new AssertionError("a page is empty, although the scan continues");
    }
    return page;
  }

  private static Object fail() {
    throw KvException.notApplied(THROWN, "the transaction function throws");
  }

  private static TypedTransaction<Bytes, Bytes> typed(Run run, Transaction tx, String name) {
    return View.typed(run, name).in(tx);
  }
}
