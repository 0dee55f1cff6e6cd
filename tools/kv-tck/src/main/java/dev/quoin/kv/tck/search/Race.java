package dev.quoin.kv.tck.search;

import dev.quoin.kv.Entry;
import dev.quoin.kv.Keyspace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Judges a call during which the clock advances. One instant within the call must explain both its
 * result and the entries that it leaves.
 *
 * @param ids the keys that the call may put
 * @param fromMillis the store's time before the call
 * @param toMillis a time by which the entries that expire during the call have done so
 */
record Race(List<Id> ids, long fromMillis, long toMillis) {
  /** What the model expects if the call takes effect at an instant. */
  private record Candidate(long millis, ModelDraft draft, @Nullable Object result) {}

  /** Checks the outcome of a call that has just returned, and applies the call to the model. */
  void check(Run run, Function<ModelDraft, @Nullable Object> onModel, @Nullable Object actual) {
    Model model = run.model;
    long returned = Math.min(toMillis, run.stack.nowMillis() + model.toleranceMillis);
    // All drafts come first, because a comparison teaches the model versions.
    List<Candidate> candidates = new ArrayList<>();
    for (long millis = returned; millis >= fromMillis; millis--) {
      ModelDraft draft = model.beginAt(millis);
      Object result = Run.outcome(() -> onModel.apply(draft));
      candidates.add(
          new Candidate(millis, result instanceof Run.Failure ? model.begin() : draft, result));
    }
    long rest = toMillis + model.toleranceMillis - run.stack.nowMillis();
    run.stack.advance(Duration.ofMillis(Math.max(0, rest)));
    Object left = Expected.normalize(ids.stream().map(id -> read(run, id)).toList());

    StringBuilder expected = new StringBuilder();
    for (Candidate candidate : candidates) {
      Object leaves = leaves(candidate.draft);
      if (Expected.matches(leaves, left) && Expected.matches(candidate.result, actual)) {
        model.commitBy(candidate.millis, candidate.draft);
        run.synchronizeTime();
        return;
      }
      expected.append(
          "\n  at +%s ms: %s, leaving %s"
              .formatted(
                  candidate.millis - fromMillis, Step.show(candidate.result), Step.show(leaves)));
    }
    throw new AssertionError(
        "no instant within the call explains %s, leaving %s; expected%s"
            .formatted(Step.show(actual), Step.show(left), expected));
  }

  private static Object read(Run run, Id id) {
    Keyspace keyspace = run.kv().keyspace(id.keyspace());
    return List.of(keyspace.get(id.key()).map(Entry::value), keyspace.expiry(id.key()));
  }

  private @Nullable Object leaves(ModelDraft draft) {
    draft.nowMillis = toMillis;
    return Expected.normalize(
        ids.stream()
            .map(id -> List.of(draft.find(id).map(Stored::value), draft.expiry(id)))
            .toList());
  }
}
