package dev.quoin.kv.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Codec;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * The part of {@link TableSearchTest} in which every release declares the same constraint, as
 * another version of one index. The table is too large to be read whole during a build. Nothing is
 * deleted, so every duplicate is still there at the end.
 */
final class SharedConstraint {
  private static final int ROWS = IndexSearch.MAX_UNINDEXED_ROWS + 100;

  private final SplittableRandom random;
  private final Consumer<KvException> excuse;
  private long nextKey = ROWS;

  /** All processes try to take this value, so that their writes race. */
  private long freeValue = ROWS;

  SharedConstraint(SplittableRandom random, Consumer<KvException> excuse) {
    this.random = random;
    this.excuse = excuse;
  }

  private static Table<Long, Long> table(Application application, int version) {
    Index<Long, Long> index = Index.unique("number", Long.class, number -> number);
    return application.store.table("accounts", Long.class, Codec.int64(), index.version(version));
  }

  void fill(Application operator) {
    table(operator, 1)
        .insertAll(LongStream.range(0, ROWS).mapToObj(it -> new Row<>(it, it)).toList());
  }

  void start(Application application, int version, int maxPauseMillis) {
    Table<Long, Long> accounts = table(application, version);
    application.repeat(maxPauseMillis, () -> true, () -> open(accounts));
    application.repeat(maxPauseMillis, () -> true, () -> open(accounts));
  }

  private void open(Table<Long, Long> accounts) {
    long value = random.nextInt(4) == 0 ? ROWS - 1 - random.nextInt(50) : freeValue;
    try {
      accounts.insert(nextKey++, value);
      freeValue = Math.max(freeValue, value + 1);
    } catch (DuplicateException taken) {
      freeValue = Math.max(freeValue, value + 1);
    } catch (KvException e) {
      boolean awaitsBuild =
          e.code() == ErrorCode.UNAVAILABLE
              && String.valueOf(e.getMessage()).contains("is still being built");
      if (!awaitsBuild) {
        excuse.accept(e);
      }
    }
  }

  /** Checks the table against a scan, once the writers have stopped. */
  void check(Application operator, int version) {
    Table<Long, Long> accounts = table(operator, version);
    List<Long> values = accounts.stream().map(Row::value).toList();
    assertThat(values.stream().distinct().count())
        .as("the distinct values of an index that every release declares unique")
        .isEqualTo(values.size())
        .isGreaterThan(ROWS);
    accounts.awaitIndexes(Checks.MINUTE);
    assertThat(accounts.verify()).isEmpty();
  }
}
