package dev.quoin.kv.tck.search;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Change;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.TypedChange;
import dev.quoin.kv.TypedKeyspace;
import dev.quoin.kv.TypedWatch;
import dev.quoin.kv.Watch;
import dev.quoin.kv.WatchOptions;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An open watch, whose changes must be those of the model's history. Some events are optional, so
 * the check keeps every position in a key's events that could explain the changes so far.
 */
final class WatchCheck implements AutoCloseable {
  private static final Duration POLL = Duration.ofMillis(20);

  private final Run run;
  private final String keyspace;
  private final KeyRange range;
  private final WatchOptions options;
  private final boolean isTyped;
  private final Map<Id, Set<Integer>> positions = new HashMap<>();
  private Source source;
  private @Nullable String lastToken;
  private boolean mayLoseHistory;
  private boolean hasEnded;

  /** No later change may come from an earlier commit, if the keyspace has a single route. */
  private long minCommit;

  /** A plain or a typed watch. */
  private record Source(Supplier<Optional<Change>> next, Supplier<String> token, Runnable close) {}

  WatchCheck(Run run, String keyspace, KeyRange range, WatchOptions options, boolean isTyped) {
    this.run = run;
    this.keyspace = keyspace;
    this.range = range;
    this.options = options;
    this.isTyped = isTyped;
    run.model.history.forEach((id, events) -> {
      int end = events.size();
      // The store may not have noticed the last expiry yet.
      positions.put(
          id, end > 0 && events.get(end - 1).isExpiry ? Set.of(end - 1, end) : Set.of(end));
    });
    this.source = open(options);
  }

  private Source open(WatchOptions with) {
    boolean isDefault = with.equals(WatchOptions.DEFAULT);
    if (isTyped) {
      TypedKeyspace<Bytes, Bytes> typed = View.typed(run, keyspace);
      TypedWatch<Bytes, Bytes> watch = isDefault ? typed.watch(range) : typed.watch(range, with);
      return new Source(
          () -> watch.next(POLL).map(WatchCheck::untyped), watch::token, watch::close);
    }
    Keyspace plain = run.kv().keyspace(keyspace);
    Watch watch = isDefault ? plain.watch(range) : plain.watch(range, with);
    return new Source(() -> watch.next(POLL), watch::token, watch::close);
  }

  private static Change untyped(TypedChange<Bytes, Bytes> typed) {
    Change change = typed.change();
    assertThat(
            List.of(
                typed.key(),
                typed.value(),
                typed.previous(),
                typed.isExpiry(),
                typed.version(),
                typed.time(),
                typed.token()))
        .isEqualTo(
            List.of(
                change.key(),
                change.value(),
                change.previous(),
                change.isExpiry(),
                change.version(),
                change.time(),
                change.token()));
    return change;
  }

  /** Reads changes until none is due, or until it has read {@code limit}. */
  void read(int limit) {
    for (int i = 0; i < limit && !hasEnded && !due().isEmpty(); i++) {
      run.await(() -> "changes of " + due(), this::poll);
    }
  }

  private boolean poll() {
    run.synchronizeTime();
    try {
      Optional<Change> next = source.next.get();
      next.ifPresent(this::accept);
      return next.isPresent();
    } catch (KvException e) {
      endOrRethrow(e);
      return true;
    }
  }

  /** Lets the watch end with HISTORY_GONE from now on, because the store has been stopped. */
  void allowLostHistory() {
    mayLoseHistory = true;
  }

  boolean hasEnded() {
    return hasEnded;
  }

  private void endOrRethrow(KvException failure) {
    if (!mayLoseHistory || failure.code() != ErrorCode.HISTORY_GONE) {
      throw failure;
    }
    hasEnded = true;
  }

  /** Returns the keys that have events which the watch must still deliver. */
  private List<Id> due() {
    return run.model.history.keySet().stream()
        .filter(id -> id.isIn(keyspace, range))
        .filter(id ->
            positions(id).stream()
                .allMatch(at ->
                    run.model.events(id).stream()
                        .skip(at)
                        .anyMatch(it -> !it.isOptional && it.dueMillis <= run.model.nowMillis())))
        .toList();
  }

  private Set<Integer> positions(Id id) {
    return positions.getOrDefault(id, Set.of(0));
  }

  private void accept(Change change) {
    Id id = new Id(keyspace, change.key());
    List<Event> events = id.isIn(keyspace, range) ? run.model.events(id) : List.of();
    boolean isOrdered = !keyspace.equals(Stack.SPREAD);
    Set<Integer> reached = new TreeSet<>();
    long commit = Long.MAX_VALUE;
    for (int position : positions(id)) {
      for (int at = position; at < events.size(); at++) {
        Event event = events.get(at);
        if (event.matches(change, options.isWithPrevious())
            && (!isOrdered || event.isExpiry || event.commit >= minCommit)) {
          reached.add(at + 1);
          commit = Math.min(commit, event.isExpiry ? minCommit : Math.max(minCommit, event.commit));
        }
        if (!event.isOptional) {
          break;
        }
      }
    }
    long latest = run.stack.nowMillis() + run.model.toleranceMillis;
    if (reached.isEmpty()
        || change.time().toEpochMilli() > latest
        || (change.previous().isPresent() && !options.isWithPrevious())) {
      throw new AssertionError(
          "the watch delivered %s=%s@%s (expiry: %s, previous: %s, time: %s), but expected %s"
              .formatted(
                  id,
                  change.value().map(Step::show),
                  change.version(),
                  change.isExpiry(),
                  change.previous().map(Step::show),
                  change.time(),
                  events.stream().skip(Collections.min(positions(id))).toList()));
    }
    positions.put(id, reached);
    minCommit = commit;
    lastToken = change.token();
  }

  /** Closes the watch, and returns its position or that of the last change. */
  String pause(boolean atLastChange) {
    String token = atLastChange && lastToken != null ? lastToken : source.token.get();
    close();
    return token;
  }

  void resume(String token) {
    try {
      source = open(options.from(token));
    } catch (KvException e) {
      endOrRethrow(e);
    }
  }

  @Override
  public void close() {
    source.close.run();
  }
}
