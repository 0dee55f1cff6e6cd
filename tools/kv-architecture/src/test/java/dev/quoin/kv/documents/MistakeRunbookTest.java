package dev.quoin.kv.documents;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Codec;
import dev.quoin.kv.Kv;
import dev.quoin.kv.backup.BackupSchedule;
import dev.quoin.kv.backup.Backups;
import dev.quoin.kv.backup.ScheduledBackups;
import dev.quoin.kv.cli.Commands;
import dev.quoin.kv.cli.Commands.Result;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.records.Index;
import dev.quoin.kv.records.RecordStore;
import dev.quoin.kv.records.RetryLaterException;
import dev.quoin.kv.records.Table;
import dev.quoin.kv.records.TaskStatus;
import dev.quoin.kv.records.WorkQueue;
import dev.quoin.kv.records.Workers;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.internal.FakeClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Follows entry 4 of the runbook with the commands that it prints. Only file names and the moment
 * are replaced, and the options added that name the store.
 */
@Tag("integration")
final class MistakeRunbookTest {
  private static final Pattern MOMENT = Pattern.compile("dropped after (\\S+Z)");
  private static final Index<String, String> NAME =
      Index.of("name", String.class, (String row) -> row);

  /** Enough for some of their random keys to have a tab or a line break. */
  private static final int JOBS = 150;

  @TempDir Path directory;
  private Deployment deployment;

  /** The commands that have not run yet. */
  private final Deque<String> remaining = new ArrayDeque<>();

  @AfterEach
  void stop() {
    deployment.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void overwrittenEntryIsCopiedBack(boolean isEmbedded) throws Exception {
    deployment = isEmbedded ? new Embedded() : new Cluster();
    commands().stream().takeWhile(line -> line.startsWith("kv ")).forEach(remaining::add);
    deployment.clock().shiftWallTime(Duration.ofMinutes(-15));
    Kv kv = deployment.startApplication();
    kv.keyspace("users").put(utf8("user:1"), utf8("Alice\tSmith"));
    deployment.awaitArchive();
    deployment.clock().shiftWallTime(Duration.ofMinutes(15));
    deployment.awaitArchive();
    kv.keyspace("users").put(utf8("user:1"), utf8("mistake"));
    deployment.awaitArchive();
    deployment.stopApplication();

    next();
    assertThat(next()).contains("Alice").doesNotContain("mistake");
    next();
    next();

    assertThat(remaining).isEmpty();
    assertThat(deployment.startApplication().keyspace("users").get(utf8("user:1")))
        .map(entry -> entry.value().toUtf8())
        .contains("Alice\tSmith");
  }

  @ParameterizedTest
  @CsvSource({"true,true", "true,false", "false,true", "false,false"})
  void droppedKeyspaceIsRestoredAfterTheApplicationHasCreatedItAgain(
      boolean isEmbedded, boolean hasTable) throws Exception {
    deployment = isEmbedded ? new Embedded() : new Cluster();
    commands().stream().dropWhile(line -> line.startsWith("kv ")).forEach(remaining::add);
    Instant open = dropWhileTheApplicationRuns(hasTable);

    deployment.stopApplication();

    assertThat(next()).contains("users");
    next();
    next();

    Result asked = run(remaining.remove());
    assertThat(asked.code()).as(asked.text()).isNotZero();
    List<String> moments = MOMENT.matcher(asked.text()).results().map(at -> at.group(1)).toList();
    assertThat(moments).as(asked.text()).hasSize(isEmbedded ? 1 : 2);

    succeed(remaining.remove().replaceFirst("\\S+Z$", moments.getLast()));

    String listTasks = remaining.remove();
    String loadInPlace = remaining.remove();
    String loadAside = remaining.remove();
    if (hasTable) {
      succeed(loadAside);
    } else {
      assertThat(succeed(listTasks)).contains("report\ttask for " + open);
      succeed(loadInPlace);
    }
    assertThat(remaining).isEmpty();

    Kv kv = deployment.startApplication();
    RecordStore store = RecordStore.of(kv, "users");
    if (hasTable) {
      RecordStore since = RecordStore.of(kv, "users-since", "users");
      assertThat(people(store).verify()).isEmpty();
      assertThat(people(store).get(1L)).contains("before");
      assertThat(people(since).get(1L)).contains("after");
      assertThat(mails(since).counts().waiting()).isEqualTo(JOBS);
      assertThat(TaskStatus.read(store, "report").occurrence()).isEqualTo(open);
    } else {
      assertThat(TaskStatus.read(store, "report").occurrence()).isAfter(open);
    }
    assertEachJobRunsOnce(store, hasTable ? JOBS : 2 * JOBS);
  }

  /** Returns the occurrence of the task that was waiting for a retry at the drop. */
  private Instant dropWhileTheApplicationRuns(boolean hasTable) throws Exception {
    Kv kv = deployment.startApplication();
    RecordStore store = RecordStore.of(kv, "users");
    Instant open = Instant.ofEpochMilli(deployment.clock().wallMillis() + 1_000);
    AtomicBoolean hasFailed = new AtomicBoolean();
    try (Workers _ =
        store
            .task("report", after -> after.isBefore(open) ? open : open.plus(Duration.ofDays(1)))
            .start(job -> {
              hasFailed.set(true);
              throw new RetryLaterException(Duration.ofHours(1));
            })) {
      Awaits.until("the first attempt", hasFailed::get);
    }
    write(store, "before", hasTable);
    deployment.awaitArchive();

    deployment.dropUsers();
    try (Workers _ =
        store.task("report", after -> after.plus(Duration.ofDays(1))).start(job -> {})) {
      write(store, "after", hasTable);
      Awaits.until("the task", () -> TaskStatus.read(store, "report") != null);
    }
    return open;
  }

  private static void write(RecordStore store, String text, boolean hasTable) {
    if (hasTable) {
      people(store).put(1L, text);
    }
    WorkQueue<String> mails = mails(store);
    for (int i = 0; i < JOBS; i++) {
      mails.add(text + i);
    }
  }

  private static void assertEachJobRunsOnce(RecordStore store, int count) throws Exception {
    Map<String, Integer> runs = new ConcurrentHashMap<>();
    try (Workers _ = mails(store).start(8, job -> runs.merge(job.payload(), 1, Integer::sum))) {
      Awaits.until("the jobs", () -> runs.size() >= count);
    }
    assertThat(runs).hasSize(count).containsKey("before0");
    assertThat(Set.copyOf(runs.values())).containsExactly(1);
  }

  private static Table<Long, String> people(RecordStore store) {
    return store.table("people", Long.class, Codec.utf8(), NAME);
  }

  private static WorkQueue<String> mails(RecordStore store) {
    return store.queue("mails", Codec.utf8());
  }

  private static List<String> entry() {
    return Manual.CURRENT.lines(Path.of("docs/guides/operations.md")).stream()
        .dropWhile(line -> !line.startsWith("## 4. "))
        .takeWhile(line -> !line.startsWith("## 5. "))
        .toList();
  }

  /** Returns the lines with commands. Those of the numbered steps are indented. */
  private static List<String> commands() {
    return entry().stream().filter(line -> line.strip().startsWith("kv ")).toList();
  }

  private String next() {
    return succeed(remaining.remove());
  }

  private String succeed(String command) {
    Result result = run(command);
    assertThat(result.code()).as("%s: %s", command, result.text()).isZero();
    return result.text();
  }

  private Result run(String command) {
    List<String> words = new ArrayList<>();
    for (String word : command.strip().substring("kv ".length()).split(" +", -1)) {
      words.add(word.matches("/backups/shop|\\w+\\.\\w+") ? directory + "/" + word : word);
    }
    words.addAll(deployment.options());
    return Commands.run("", words);
  }

  private Path location() {
    return directory.resolve("backups/shop");
  }

  /** A store with scheduled backups, and its application. */
  private interface Deployment {
    FakeClock clock();

    /** Returns once a backup exists. */
    Kv startApplication() throws Exception;

    /**
     * Returns once every write so far can be restored, at the latest when the application stops.
     */
    void awaitArchive() throws Exception;

    void dropUsers();

    void stopApplication();

    List<String> options();

    void close();
  }

  private final class Embedded implements Deployment {
    private final FakeClock clock = new FakeClock(Platform.system().clock());
    private final Platform platform = Platform.system().withClock(clock);
    private EmbeddedKv kv;
    private Backups backups;
    private ScheduledBackups scheduled;

    @Override
    public FakeClock clock() {
      return clock;
    }

    @Override
    public Kv startApplication() throws Exception {
      kv =
          EmbeddedKv.open(
              directory.resolve("store"), EmbeddedOptions.defaults().platform(platform));
      backups = Backups.open(Backups.target(location().toString(), Map.of(), platform), platform);
      scheduled = ScheduledBackups.start(kv, backups, BackupSchedule.every(Duration.ofDays(1)));
      Awaits.until("a backup", () -> scheduled.status().backup() != null);
      return kv;
    }

    /** Closing archives the rest. A moment has only milliseconds, so the drop needs a later one. */
    @Override
    public void awaitArchive() throws Exception {
      long now = clock.wallMillis();
      Awaits.until("a later moment", () -> clock.wallMillis() > now + 1);
    }

    @Override
    public void dropUsers() {
      kv.dropKeyspace("users");
    }

    @Override
    public void stopApplication() {
      scheduled.close();
      backups.close();
      kv.close();
    }

    @Override
    public List<String> options() {
      return List.of("--data", directory.resolve("store").toString());
    }

    @Override
    public void close() {
      stopApplication();
    }
  }

  private final class Cluster implements Deployment {
    private final RunbookCluster nodes = new RunbookCluster(directory);
    private KvClient client;

    Cluster() throws IOException {}

    @Override
    public FakeClock clock() {
      return nodes.clock;
    }

    @Override
    public Kv startApplication() throws Exception {
      if (client == null) {
        nodes.found("nodes", "backup { to = \"%s\", log.interval = 200ms }".formatted(location()));
        Awaits.until("a backup", () -> !nodes.facts("backup_latest").isEmpty());
      }
      client = nodes.client();
      return client;
    }

    @Override
    public void awaitArchive() throws Exception {
      Instant now = Instant.ofEpochMilli(nodes.clock.wallMillis());
      Awaits.until(
          "the archive",
          () ->
              nodes.facts("backup_archived_until").stream()
                  .map(Instant::parse)
                  .anyMatch(now::isBefore));
    }

    @Override
    public void dropUsers() {
      client.admin().dropKeyspace("users");
    }

    @Override
    public void stopApplication() {
      client.close();
    }

    @Override
    public List<String> options() {
      List<String> options = new ArrayList<>(nodes.security.login());
      options.addAll(
          List.of("--endpoints", nodes.endpoints(), "--ca", directory + "/certs/ca.pem"));
      return options;
    }

    @Override
    public void close() {
      if (client != null) {
        client.close();
      }
      nodes.close();
    }
  }
}
