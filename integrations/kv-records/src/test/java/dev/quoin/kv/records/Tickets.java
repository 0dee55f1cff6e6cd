package dev.quoin.kv.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Codec;
import dev.quoin.kv.KvException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * The part of {@link TableSearchTest} in which even versions have an enum constant that odd ones
 * cannot decode. All share one index, and each has another that the others lack.
 */
final class Tickets {
  private static final int ROWS = 40;

  enum Status {
    OPEN,
    CLOSED,
    ON_HOLD
  }

  static final Index<Status, Status> STATUS = Index.of("status", Status.class, status -> status);
  static final Codec<Status> NEW_CODEC = Codec.utf8().map(Status::valueOf, Status::name);

  /** The codec of the release whose enum ends before {@link Status#ON_HOLD}. */
  static final Codec<Status> OLD_CODEC =
      Codec.utf8().map(name -> Status.valueOf(name.replace("ON_HOLD", "unknown")), Status::name);

  private final SplittableRandom random;
  private final Consumer<KvException> excuse;

  Tickets(SplittableRandom random, Consumer<KvException> excuse) {
    this.random = random;
    this.excuse = excuse;
  }

  private static Table<Long, Status> table(
      Application application, int version, Codec<Status> codec) {
    return application.store.table(
        "tickets", Long.class, codec, STATUS, STATUS.version(version + 1));
  }

  void start(Application application, int version, int maxPauseMillis) {
    boolean isNew = version % 2 == 0;
    Table<Long, Status> tickets = table(application, version, isNew ? NEW_CODEC : OLD_CODEC);
    application.repeat(maxPauseMillis, () -> true, () -> write(tickets, isNew ? 3 : 2));
  }

  private void write(Table<Long, Status> tickets, int constants) {
    long key = random.nextInt(ROWS);
    Status status = Status.values()[random.nextInt(constants)];
    try {
      switch (random.nextInt(6)) {
        case 0 -> tickets.delete(key);
        case 1 -> tickets.byKey().range(key, key + 2).deleteAll();
        case 2 -> tickets.putAll(List.of(new Row<>(key, status), new Row<>(key ^ 1, status)));
        default -> tickets.put(key, status);
      }
    } catch (KvException e) {
      excuse.accept(e);
    }
  }

  /** Checks the counts against a scan, once the writers have stopped. */
  void check(Application operator, int version) {
    Table<Long, Status> tickets = table(operator, version, NEW_CODEC);
    tickets.awaitIndexes(Checks.MINUTE);
    assertThat(tickets.count()).isPositive();
    for (Status status : Status.values()) {
      long rows = tickets.stream().filter(row -> row.value() == status).count();
      for (var index : List.of(STATUS, STATUS.version(version + 1))) {
        assertThat(tickets.by(index).equalTo(status).count())
            .as("the count of %s in %s", status, index)
            .isEqualTo(rows);
      }
    }
    assertThat(tickets.verify()).isEmpty();
  }
}
