package dev.quoin.kv.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Codec;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The part of {@link TableSearchTest} in which versions disagree about their rows. Each has a
 * unique index of its own, which the others violate freely, and even versions have a field that odd
 * ones do not know.
 */
final class Registrations {
  private static final int ROWS = 12;
  private static final int VALUES = 24;

  private final RowHistory history = new RowHistory();
  private final SplittableRandom random;
  private final Consumer<KvException> excuse;
  private long numbers;
  private int checkedWrites;

  Registrations(SplittableRandom random, Consumer<KvException> excuse) {
    this.random = random;
    this.excuse = excuse;
    for (long key = 0; key < ROWS; key++) {
      history.begin(key, null).acknowledge();
    }
  }

  /** The unique value of a row in one version, which no update changes. */
  private static int value(Order row, int version) {
    return new SplittableRandom(31 * Long.parseLong(row.reference()) + version).nextInt(VALUES);
  }

  void start(Application application, int version, int maxPauseMillis) {
    Runnable user =
        version % 2 == 0
            ? new User<>(
                application, version, Colored.CODEC, Colored::order, Registrations::colored)
            : new User<>(application, version, Colored.UNAWARE, row -> row, row -> row);
    application.repeat(maxPauseMillis, () -> true, user);
    application.repeat(maxPauseMillis, () -> true, user);
  }

  /** The customer repeats the color that the row was put with. */
  private static Colored colored(Order row) {
    return new Colored(row, Byte.parseByte(row.customer()));
  }

  int checkedWrites() {
    return checkedWrites;
  }

  private final class User<V> implements Runnable {
    private final int version;
    private final Table<Long, V> users;
    private final Function<V, Order> read;
    private final Function<Order, V> write;
    private boolean isBuilt;

    User(
        Application application,
        int version,
        Codec<V> codec,
        Function<V, Order> read,
        Function<Order, V> write) {
      Index<V, Integer> index =
          Index.unique("value", Integer.class, row -> value(read.apply(row), version));
      this.version = version;
      this.users = application.store.table("users", Long.class, codec, index.version(version));
      this.read = read;
      this.write = write;
    }

    @Override
    public void run() {
      long key = random.nextInt(ROWS);
      try {
        if (!isBuilt) {
          awaitIndex();
        }
        switch (random.nextInt(6)) {
          case 0 -> record(history.begin(key, null), () -> users.delete(key));
          case 1 -> users.update(key, row -> write.apply(read.apply(row).next()));
          case 2 -> users.get(key).ifPresent(this::checkFields);
          default -> put(key);
        }
      } catch (DuplicateException rejected) {
        assertThat(rejected.index()).contains("value");
      } catch (KvException e) {
        excuse.accept(e);
      }
    }

    private void awaitIndex() {
      try {
        users.awaitIndexes(Checks.MINUTE);
      } catch (KvException e) {
        // The index is also built if other versions have left duplicates.
        if (e.code() != ErrorCode.CONDITION_FAILED) {
          throw e;
        }
      }
      isBuilt = true;
    }

    private void checkFields(V row) {
      assertThat(row)
          .as("a row after updates by other versions")
          .isEqualTo(write.apply(read.apply(row)));
    }

    private void put(long key) {
      Order row = new Order(version % 2 == 0 ? "7" : "0", Long.toString(++numbers), "", 0);
      Predicate<Order> hasValue = other -> value(other, version) == value(row, version);
      long began = history.tick();
      record(history.begin(key, row), () -> users.put(key, write.apply(row)));
      if (!history.mayHaveHad(key, began, row, hasValue)) {
        assertThat(history.always(began, hasValue))
            .as("rows whose value version %s has also given to row %s", version, key)
            .isSubsetOf(key);
        checkedWrites++;
      }
    }

    private void record(RowHistory.Write attempt, Runnable call) {
      try {
        call.run();
        attempt.acknowledge();
      } catch (KvException e) {
        if (e.outcome() == Outcome.NOT_APPLIED) {
          attempt.withdraw();
        }
        throw e;
      }
    }
  }
}
