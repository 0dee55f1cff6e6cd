package dev.quoin.kv.tck.search;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.ResultPage;
import dev.quoin.kv.Scan;
import dev.quoin.kv.TypedKeyspace;
import dev.quoin.kv.TypedReadView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Generates the reads that span several calls: pages with tokens, and snapshots. */
final class ViewSteps {
  private ViewSteps() {}

  private static Scan unlimited(Argument<Scan> scan, Run run) {
    return scan.in(run).limit(Long.MAX_VALUE);
  }

  /** Returns the entries of all pages, and checks that only the last is short. */
  private static <E> List<E> all(int size, Function<@Nullable String, ResultPage<E>> read) {
    ResultPage<E> page = read.apply(null);
    List<E> entries = new ArrayList<>(page.entries());
    while (page.nextToken().isPresent()) {
      int before = page.entries().size();
      page = read.apply(page.nextToken().orElseThrow());
      if (before != size || page.entries().isEmpty()) {
        throw new AssertionError("a page of %s entries is followed by %s".formatted(before, page));
      }
      entries.addAll(page.entries());
    }
    return entries;
  }

  static Step page(Inputs inputs) {
    String name = inputs.keyspace();
    Argument<Scan> chosen = inputs.scan();
    int size = 1 + inputs.below(4);
    boolean isTyped = inputs.oneIn(2);
    return new Step(
        Step.call(name + (isTyped ? ".typed().page" : ".page"), chosen, size),
        run -> {
          Scan scan = unlimited(chosen, run);
          Keyspace plain = run.kv().keyspace(name);
          TypedKeyspace<Bytes, Bytes> typed = View.typed(run, name);
          // The asynchronous calls continue from the token of a blocking one.
          run.check(
              draft -> RangeSteps.scan(draft, name, scan, isTyped),
              () ->
                  isTyped
                      ? all(
                          size,
                          token ->
                              token == null
                                  ? typed.page(scan, size, null)
                                  : run.stack.await(typed.async().page(scan, size, token)))
                      : all(
                          size,
                          token ->
                              token == null
                                  ? plain.page(scan, size, null)
                                  : run.stack.await(plain.async().page(scan, size, token))));
        });
  }

  static Step pageInTransaction(Inputs inputs) {
    String name = inputs.keyspace();
    Argument<Scan> chosen = inputs.scanWithoutOptions();
    int size = 1 + inputs.below(4);
    return new Step(
        Step.call("transact: page and stream of " + name, chosen, size),
        run -> {
          Scan scan = unlimited(chosen, run);
          // A transaction creates the keyspaces that it reads, which the model leaves to writes.
          if (run.kv().keyspace(name).count(KeyRange.all()) == 0) {
            return;
          }
          TypedKeyspace<Bytes, Bytes> typed = View.typed(run, name);
          run.check(
              draft -> Collections.nCopies(2, RangeSteps.scan(draft, name, scan, true)),
              () ->
                  run.kv()
                      .transact(tx ->
                          List.of(
                              all(size, token -> typed.in(tx).page(scan, size, token)),
                              typed.in(tx).stream(scan).toList())));
        });
  }

  /** Opens a view, makes some writes, and then expects the view to show the earlier state. */
  static Step read(Inputs inputs) {
    String name = inputs.keyspace();
    Argument<Scan> chosen = inputs.scanWithoutOptions();
    List<Bytes> keys = inputs.some(4, inputs::validKey);
    KeyRange range = inputs.range();
    List<Step> writes =
        inputs.some(
            4,
            () ->
                switch (inputs.below(3)) {
                  case 0 -> new RangeSteps(inputs).deleteRange();
                  case 1 -> new RangeSteps(inputs).batch();
                  default -> new PointSteps(inputs).putWithOptions();
                });
    return Step.ofParts(
        writes,
        kept ->
            new Step(
                Step.call(
                    "read of " + name, chosen, keys, range, kept.stream().map(Step::text).toList()),
                run -> read(run, name, chosen.in(run), keys, range, kept)));
  }

  private static void read(
      Run run, String name, Scan scan, List<Bytes> keys, KeyRange range, List<Step> writes) {
    ModelDraft before = run.model.begin();
    Scan whole = Scan.range(scan.range());
    Object expected =
        List.of(
            before.scan(name, scan),
            before.scan(name, Scan.all()),
            before.scan(name, whole),
            before.select(name, scan).stream().map(it -> it.id().key()).toList(),
            before.getAll(name, keys),
            keys.stream().map(key -> before.get(new Id(name, key))).toList(),
            (long) before.within(name, range).size());
    run.kv()
        .read(
            Set.copyOf(Stack.KEYSPACES),
            Duration.ofHours(1),
            view -> {
              for (Step write : writes) {
                write.action().accept(run);
                CapacitySteps.awaitEvictions(run);
              }
              TypedReadView<Bytes, Bytes> typed = View.typed(run, name).in(view);
              run.check(
                  now -> expected,
                  () ->
                      List.of(
                          view.stream(name, scan).toList(),
                          typed.stream().toList(),
                          all(2, token -> typed.page(whole, 2, token)),
                          typed.keys(scan).toList(),
                          typed.getAll(keys),
                          keys.stream().map(typed::get).toList(),
                          typed.count(range)));
              return true;
            });
  }
}
