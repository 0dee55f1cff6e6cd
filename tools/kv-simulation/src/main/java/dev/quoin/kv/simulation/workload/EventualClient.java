package dev.quoin.kv.simulation.workload;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Acknowledgement;
import dev.quoin.kv.AsyncKeyspace;
import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.internal.concurrent.Futures;
import dev.quoin.kv.simulation.check.EventualModel;
import dev.quoin.kv.testkit.simulation.internal.World;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A client that makes every kind of write that an eventual pool supports, one at a time, and
 * records them in an {@link EventualModel}. All such clients share their keys.
 */
public final class EventualClient {
  public static final Duration MAX_EXPIRY = Duration.ofSeconds(2);

  private static final int RANGES = 24;
  private static final int KEYS_PER_RANGE = 5;
  private static final int MAX_PAUSE_MILLIS = 60;

  private final String name;
  private final AsyncKeyspace keyspace;
  private final boolean isStrong;
  private final World world;
  private final EventualModel model;
  private final SplittableRandom random;

  private int calls;
  private int range;
  private long endNanos;
  private boolean isIdle = true;
  private int maxPauseMillis = MAX_PAUSE_MILLIS;

  /** Creates a client of a keyspace that is routed by tag. */
  public EventualClient(
      String name, AsyncKeyspace keyspace, boolean isStrong, World world, EventualModel model) {
    this.name = name;
    this.keyspace = keyspace;
    this.isStrong = isStrong;
    this.world = world;
    this.model = model;
    this.random = world.random().split();
  }

  /** Multiplies the pauses between the calls, and returns this client. */
  EventualClient slowedBy(int factor) {
    maxPauseMillis = factor * MAX_PAUSE_MILLIS;
    return this;
  }

  /** Starts calls for this long. */
  public void writeFor(Duration time) {
    endNanos = world.time().nanos() + time.toNanos();
    if (isIdle) {
      isIdle = false;
      next();
    }
  }

  public boolean isIdle() {
    return isIdle;
  }

  public int calls() {
    return calls;
  }

  private String prefix() {
    return String.format(Locale.ROOT, "%02d/", range);
  }

  /** The keys of a range have two tags, and so may be in two shards. */
  private Bytes key(int number) {
    return utf8("%s{%s}%s".formatted(prefix(), range + number % 2, number));
  }

  private void next() {
    if (world.time().nanos() >= endNanos) {
      isIdle = true;
      return;
    }
    // Staying in a range for a few calls makes a range delete follow the client's own puts.
    range = random.nextInt(4) == 0 ? random.nextInt(RANGES) : range;
    Bytes key = key(random.nextInt(KEYS_PER_RANGE));
    Bytes value = utf8(name + "-" + ++calls);
    Acknowledgement level = isStrong ? Acknowledgement.STRONG : Acknowledgement.FAST;
    PutOptions put = PutOptions.ALWAYS.acknowledged(level);
    switch (random.nextInt(isStrong ? 10 : 12)) {
      case 0, 1, 2 ->
          call(
              "delete",
              List.of(key),
              null,
              !isStrong,
              () -> keyspace.delete(key, DeleteOptions.ALWAYS.acknowledged(level)));
      case 3 -> {
        Duration time = Duration.ofMillis(random.nextLong(1, MAX_EXPIRY.toMillis()));
        call(
            "expiring put",
            List.of(key),
            null,
            !isStrong,
            () -> keyspace.put(key, value, put.expiresAfter(time)));
      }
      case 10 -> {
        List<Bytes> keys = IntStream.range(0, KEYS_PER_RANGE).mapToObj(this::key).toList();
        call(
            "range delete",
            keys,
            null,
            false,
            () -> keyspace.deleteRange(KeyRange.prefix(utf8(prefix()))));
      }
      case 11 -> {
        Batch batch = Batch.builder().put(key(0), value).put(key(2), value).build();
        call("batch", List.of(key(0), key(2)), value, true, () -> keyspace.batch(batch));
      }
      default -> call("put", List.of(key), value, !isStrong, () -> keyspace.put(key, value, put));
    }
  }

  private void call(
      String kind,
      List<Bytes> keys,
      @Nullable Bytes value,
      boolean isStamped,
      Supplier<CompletableFuture<?>> call) {
    long began = world.time().nanos();
    var _ =
        call.get()
            .whenComplete((done, failure) -> {
              Throwable cause = failure == null ? null : Futures.unwrap(failure);
              if (cause != null
                  && !(cause instanceof KvException why && why.code() != ErrorCode.INTERNAL)) {
                world.defect(cause);
              } else if (!(cause instanceof KvException why
                  && why.outcome() == Outcome.NOT_APPLIED)) {
                EventualModel.Write write =
                    new EventualModel.Write(
                        name, kind, value, began, world.time().nanos(), cause == null, isStamped);
                keys.forEach(key -> model.add(key, write));
              }
              var unusedPause =
                  world
                      .time()
                      .schedule(this::next, Duration.ofMillis(random.nextInt(1, maxPauseMillis)));
            });
  }
}
