package dev.quoin.kv.tck.search;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Scan;
import dev.quoin.kv.ScanIterator;
import dev.quoin.kv.TypedBatch;
import dev.quoin.kv.TypedKeyspace;
import dev.quoin.kv.spi.routing.RouteRule;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Generates the calls on several keys of a keyspace, through every {@link View}. */
final class RangeSteps {
  private final Inputs inputs;
  private final View view;
  private final String name;

  /** Chooses the view of one step. */
  RangeSteps(Inputs inputs) {
    this.inputs = inputs;
    this.view = View.random(inputs);
    this.name = view.name();
  }

  Step getAll() {
    List<Bytes> keys = inputs.oneIn(20) ? List.of() : inputs.some(5, inputs::key);
    if (inputs.oneIn(2)) {
      return new Step(
          view.text("getAll", keys),
          run ->
              run.check(
                  draft -> draft.getAll(name, keys),
                  () ->
                      view.call(
                          run,
                          k -> k.getAll(keys),
                          k -> k.getAll(keys),
                          k -> k.getAll(keys),
                          k -> k.getAll(keys))));
    }
    Argument<ReadOptions> read = inputs.readOptions();
    return new Step(
        view.text("getAll", keys, read),
        run -> {
          ReadOptions options = read.in(run);
          run.check(
              draft -> draft.getAll(name, keys),
              () ->
                  view.call(
                      run,
                      k -> k.getAll(keys, options),
                      k -> k.getAll(keys, options),
                      k -> k.getAll(keys, options),
                      k -> k.getAll(keys, options)));
        });
  }

  Step count() {
    KeyRange range = inputs.range();
    return new Step(
        view.text("count", range),
        run ->
            run.check(
                draft -> (long) draft.within(name, range).size(),
                () ->
                    view.call(
                        run,
                        k -> k.count(range),
                        k -> k.count(range),
                        k -> k.count(range),
                        k -> k.count(range))));
  }

  /** Counts a range that a typed keyspace has built. */
  Step countTyped() {
    Bytes from = inputs.validKey();
    Bytes to = inputs.validKey();
    return new Step(
        Step.call(name + ".typed().count of range, prefix and single", from, to),
        run -> {
          TypedKeyspace<Bytes, Bytes> typed = View.typed(run, name);
          run.check(
              draft ->
                  Stream.of(KeyRange.of(from, to), KeyRange.prefix(from), KeyRange.single(from))
                      .map(range -> (long) draft.within(name, range).size())
                      .toList(),
              () ->
                  Stream.of(typed.range(from, to), typed.prefix(from), typed.single(from))
                      .map(typed::count)
                      .toList());
        });
  }

  Step deleteRange() {
    KeyRange range = inputs.range();
    return new Step(
        view.text("deleteRange", range),
        run ->
            run.check(
                draft -> draft.deleteRange(name, range),
                () ->
                    view.call(
                        run,
                        k -> k.deleteRange(range),
                        k -> k.deleteRange(range),
                        k -> k.deleteRange(range),
                        k -> k.deleteRange(range))));
  }

  Step scan() {
    Argument<Scan> chosen = inputs.scan();
    return new Step(
        view.text("scan", chosen),
        run -> {
          Scan scan = chosen.in(run);
          run.check(
              draft -> scan(draft, name, scan, view.isTyped()),
              () ->
                  Pages.all(
                      scan,
                      page ->
                          view.call(
                              run,
                              k -> k.scan(page),
                              k -> k.scan(page),
                              k -> k.scan(page),
                              k -> k.scan(page))));
        });
  }

  /** Returns the expected entries of a scan. A typed view cannot decode a keys-only one. */
  static List<Expected> scan(ModelDraft draft, String keyspace, Scan scan, boolean isTyped) {
    if (isTyped && scan.isKeysOnly()) {
      throw ModelDraft.rejection(ErrorCode.INVALID_ARGUMENT);
    }
    return draft.scan(keyspace, scan);
  }

  Step iterate() {
    Argument<Scan> chosen = inputs.scan();
    return switch (inputs.below(4)) {
      case 0 ->
          new Step(
              name + ".typed().stream()",
              run ->
                  run.check(
                      draft -> draft.scan(name, Scan.all()),
                      () -> View.typed(run, name).stream().toList()));
      case 1 ->
          new Step(
              Step.call(name + ".typed().stream", chosen),
              run -> {
                Scan scan = chosen.in(run);
                run.check(
                    draft -> scan(draft, name, scan, true),
                    () -> View.typed(run, name).stream(scan).toList());
              });
      case 2 ->
          new Step(
              Step.call(name + ".typed().keys", chosen),
              run -> {
                Scan scan = chosen.in(run);
                run.check(
                    draft -> draft.select(name, scan).stream().map(it -> it.id().key()).toList(),
                    () -> View.typed(run, name).keys(scan).toList());
              });
      default ->
          new Step(
              Step.call("new ScanIterator", name, chosen),
              run -> {
                Scan scan = chosen.in(run);
                run.check(
                    draft -> draft.scan(name, scan),
                    () -> {
                      List<Entry> found = new ArrayList<>();
                      for (ScanIterator all = new ScanIterator(run.kv().keyspace(name), scan);
                          all.hasNext(); ) {
                        found.add(all.next());
                      }
                      return found;
                    });
              });
    };
  }

  Step batch() {
    List<Bytes> keys = inputs.some(8, inputs::key);
    RouteRule rule = name.equals(Stack.SPREAD) ? RouteRule.tag() : RouteRule.single();
    List<Argument<Batch.Write>> parts =
        keys.stream()
            .filter(key -> rule.routeOf(key).equals(rule.routeOf(keys.get(0))))
            .map(this::write)
            .toList();
    return Step.ofParts(
        parts,
        kept ->
            new Step(
                view.text("batch", kept),
                run -> {
                  List<Batch.Write> writes = kept.stream().map(write -> write.in(run)).toList();
                  run.check(
                      draft -> draft.batch(name, writes),
                      () ->
                          view.call(
                              run,
                              k -> k.batch(batchOf(writes)),
                              k -> k.batch(batchOf(writes)),
                              k -> k.batch(batch -> addAll(writes, batch)),
                              k -> k.batch(batch -> addAll(writes, batch))));
                }));
  }

  private Argument<Batch.Write> write(Bytes key) {
    if (inputs.oneIn(3)) {
      return new Argument<>(Step.call("delete", key), run -> new Batch.Delete(key));
    }
    Bytes value = inputs.value();
    Argument<Expiry> expiry = inputs.expiry();
    return new Argument<>(
        Step.call("put", key, value, expiry), run -> new Batch.Put(key, value, expiry.in(run)));
  }

  private static Batch batchOf(List<Batch.Write> writes) {
    Batch.Builder batch = Batch.builder();
    for (Batch.Write write : writes) {
      if (!(write instanceof Batch.Put put)) {
        batch.delete(write.key());
      } else if (put.expiry().equals(Expiry.NEVER)) {
        batch.put(put.key(), put.value());
      } else {
        batch.put(put.key(), put.value(), put.expiry());
      }
    }
    return batch.build();
  }

  private static void addAll(List<Batch.Write> writes, TypedBatch<Bytes, Bytes> batch) {
    for (Batch.Write write : writes) {
      if (!(write instanceof Batch.Put put)) {
        batch.delete(write.key());
      } else if (put.expiry().equals(Expiry.NEVER)) {
        batch.put(put.key(), put.value());
      } else {
        batch.put(put.key(), put.value(), put.expiry());
      }
    }
  }
}
