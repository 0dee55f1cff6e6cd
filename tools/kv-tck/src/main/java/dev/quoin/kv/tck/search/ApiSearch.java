package dev.quoin.kv.tck.search;

import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.runtime.Platform;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs random programs on a store, and compares every result with a model. A failure gives the seed
 * and the shortest program that was found to fail.
 *
 * <p>During some calls the clock advances and entries expire. One instant within such a call must
 * explain its result and its effect.
 *
 * <p>The search leaves out eventual pools, eviction from a keyspace with several shards, waiting
 * for a lock, and the calls of a transaction function that follow a failing one. It accepts a
 * missing previous value in a change of a key that the same commit has created or removed, any
 * expiration time of a leased entry, and a lower version for a key that was absent from a restored
 * backup.
 */
public final class ApiSearch {
  private static final Duration SHRINK_TIMEOUT = Duration.ofSeconds(30);

  /**
   * A program that fails.
   *
   * @param program the steps up to and including the one that failed
   */
  private record Failure(List<Step> program, Throwable cause) {}

  private final LongFunction<List<Step>> generator;
  private final LongFunction<Stack> stacks;
  private final Clock clock = Platform.system().clock();

  /**
   * Creates a search of the stores that {@code stacks} opens. It receives the program's seed, for
   * any random choices of its own.
   */
  public ApiSearch(Set<Capability> capabilities, LongFunction<Stack> stacks) {
    this(
        generatorOf(Set.copyOf(capabilities)),
        capabilities.contains(Capability.LONG_KEYS)
            ? seed -> withLongKeys(stacks.apply(seed))
            : stacks);
  }

  /** Creates a search of the programs that {@code generator} makes from seeds. */
  public ApiSearch(LongFunction<List<Step>> generator, LongFunction<Stack> stacks) {
    this.generator = generator;
    this.stacks = stacks;
  }

  private static Stack withLongKeys(Stack stack) {
    Stack.KEYSPACES.forEach(name -> stack.kv().raiseLimits(name, ModelDraft.MAX_KEY_BYTES, 0));
    return stack;
  }

  private static LongFunction<List<Step>> generatorOf(Set<Capability> capabilities) {
    return seed -> Programs.generate(seed, capabilities);
  }

  /**
   * Runs the programs of consecutive seeds, each on a new stack.
   *
   * @throws AssertionError if a store differs from the model
   */
  public void run(long firstSeed, int programs) {
    for (int i = 0; i < programs; i++) {
      long seed = firstSeed + i;
      Failure failure = execute(seed, generator.apply(seed));
      if (failure != null) {
        throw report(seed, failure, shrink(seed, failure));
      }
    }
  }

  private @Nullable Failure execute(long seed, List<Step> program) {
    int started = 0;
    try (Run run = new Run(stacks.apply(seed))) {
      for (Step step : program) {
        started++;
        run.execute(step);
      }
      return null;
    } catch (RuntimeException | AssertionError e) {
      return new Failure(program.subList(0, started), e);
    }
  }

  /** Removes ever smaller runs of steps, and then parts of steps, while the program still fails. */
  private Failure shrink(long seed, Failure first) {
    long end = clock.nanos() + SHRINK_TIMEOUT.toNanos();
    Failure best = first;
    for (int length = Math.max(1, first.program.size() / 2); length > 0; ) {
      Failure before = best;
      for (int at = best.program.size() - 1 - length;
          at >= 0 && clock.nanos() - end < 0;
          at = Math.min(at, best.program.size() - 1) - length) {
        best = tryReplacing(seed, best, at, length, List.of());
      }
      length = length == 1 && !best.equals(before) ? 1 : length / 2;
    }
    for (int at = 0; at < best.program.size() && clock.nanos() - end < 0; ) {
      Failure before = best;
      for (Iterator<Step> variants = best.program.get(at).shorter().get().iterator();
          variants.hasNext() && best.equals(before); ) {
        best = tryReplacing(seed, best, at, 1, List.of(variants.next()));
      }
      at += best.equals(before) ? 1 : 0;
    }
    return best;
  }

  /** Returns the failure of the program with some steps replaced, or {@code known} if it passes. */
  private Failure tryReplacing(long seed, Failure known, int at, int length, List<Step> steps) {
    List<Step> program = new ArrayList<>(known.program);
    program.subList(at, at + length).clear();
    program.addAll(at, steps);
    return Objects.requireNonNullElse(execute(seed, program), known);
  }

  private static AssertionError report(long seed, Failure first, Failure shortest) {
    StringBuilder text =
        new StringBuilder("the store differs from the model; repeat with -Dquoin.tck.seed=" + seed);
    text.append("\nThe program, shortened from %s steps:".formatted(first.program.size()));
    shortest.program.forEach(step -> text.append("\n  ").append(step.text()));
    AssertionError error =
        new AssertionError(text + "\nIts last step: " + shortest.cause, shortest.cause);
    if (!first.equals(shortest)) {
      error.addSuppressed(first.cause);
    }
    return error;
  }
}
