package dev.quoin.kv.cli;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.backup.Backups;
import dev.quoin.kv.backup.Restore;
import dev.quoin.kv.client.ClusterAdmin;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.consensus.cluster.recovery.NodeStorage;
import dev.quoin.kv.core.export.Layout;
import dev.quoin.kv.server.backup.NewDirectory;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.runtime.Platform;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** {@code kv restore}: a whole store or cluster, or one keyspace, as it was at one moment. */
@Command(
    name = "restore",
    description =
        "Restores one moment from backups: everything into the new directory --data, or one"
            + " --keyspace into a running cluster or a store. Overwrites nothing.",
    sortOptions = false)
final class RestoreCommand extends AdminCommand {
  @Option(
      names = "--from",
      paramLabel = "PLACE",
      required = true,
      description = "Where the backups are: a directory, or s3://BUCKET/PREFIX.")
  String from = "";

  @Option(
      names = "--at",
      paramLabel = "TIME",
      converter = Moment.class,
      description =
          "The moment, such as 2026-12-18T14:03:00Z, or how long ago, such as 5m (default: the"
              + " latest).")
  @Nullable Instant at;

  @Option(names = "--keyspace", paramLabel = "NAME", description = "Restores only this keyspace.")
  @Nullable String keyspace;

  @Option(
      names = "--as",
      paramLabel = "NAME",
      description = "The name it gets (default: the one it had).")
  @Nullable String as;

  @Option(
      names = "--nodes",
      paramLabel = "NAME",
      split = ",",
      description = "The nodes of the restored cluster (default: those it had).")
  @Nullable List<String> nodes;

  @Option(
      names = "--skip-damaged",
      description =
          "Goes on past damaged files and names them; their keys are missing or out of date.")
  boolean skipDamaged;

  @Mixin StoreOptions store = new StoreOptions();

  private int skipped;

  RestoreCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  void run(Duration timeout) throws IOException {
    store.check();
    if (keyspace == null && (as != null || store.data == null)) {
      throw new UsageException(
          as != null
              ? "--as without --keyspace (expected: both)"
              : "nowhere to restore to (expected: --data with a new directory, or --keyspace)");
    }
    try (Backups backups = BackupCommand.open(from, terminal())) {
      Restore restore = at == null ? latest(backups, timeout) : backups.at(at);
      if (nodes != null && (keyspace != null || !restore.layout().isCluster())) {
        throw new UsageException("--nodes (expected: only when a whole cluster is restored)");
      }
      if (skipDamaged) {
        restore =
            restore.skippingDamaged(
                problem -> {
                  skipped++;
                  terminal().err().println("kv: skipped: " + problem);
                });
      }
      String what =
          keyspace == null
              ? whole(restore, Objects.requireNonNull(store.data))
              : one(restore, keyspace, as == null ? keyspace : as, timeout);
      tellOfEventualPools(restore);
      if (at == null) {
        terminal()
            .err()
            .printf(
                "kv: the backups in %s end at %s. Later writes are not restored%n",
                from, restore.moment());
      }
      answers()
          .done(
              "restored %s%s %s"
                  .formatted(
                      restore.moment(),
                      skipped == 0 ? "" : ", without " + skipped + " damaged files,",
                      what),
              new TreeMap<>(Map.of("moment", restore.moment().toString(), "skipped", skipped)));
    } catch (KvException e) {
      throw e.code() != ErrorCode.DAMAGED
          ? e
          : new Failures.Advised(
              e, "choose another --at, or add --skip-damaged to restore the rest");
    }
  }

  private Restore latest(Backups backups, Duration timeout) {
    if (keyspace == null || store.data != null) {
      return backups.latest();
    }
    try (OpenStore opened = store.open(terminal(), false, timeout)) {
      return opened.kv() instanceof KvClient client
          ? ArchiveLag.latest(backups, client, keyspace, terminal().err())
          : backups.latest();
    }
  }

  private String whole(Restore restore, Path directory) {
    Layout layout = restore.layout();
    List<String> names = nodes == null ? layout.nodes() : nodes;
    NodeStorage storage =
        Engines.storage(store.engine == null ? layout.engine() : store.engine, store.settings);
    try (NewDirectory target = new NewDirectory(storage.platform().files(), directory)) {
      target.fill(restore, names, storage);
      target.keep();
    }
    return layout.isCluster() ? describe(directory, names, storage) : "into " + directory;
  }

  /** Says where the directories of a new cluster are, and what to do with them. */
  static String describe(Path directory, List<String> names, NodeStorage storage) {
    return "into %s; start each node with the directory of its name as quoin.store.data, and engine %s"
        .formatted(
            names.stream()
                .map(name -> directory.resolve(name).toString())
                .collect(Collectors.joining(", ")),
            storage.engine().name());
  }

  private String one(Restore restore, String source, String name, Duration timeout) {
    KeyspaceRoute route = restore.keyspace(source);
    try (OpenStore opened = store.open(terminal(), false, timeout)) {
      Keyspace target = opened.kv().keyspace(name);
      boolean isNew = !opened.kv().keyspaces().contains(name);
      if (isNew && opened.kv() instanceof KvClient client) {
        create(client.admin(), name, route);
      }
      try {
        restore.into(target, source);
      } catch (KvException e) {
        if (e.code() == ErrorCode.CONDITION_FAILED) {
          throw new Failures.Advised(e, "--as NAME does that");
        }
        terminal()
            .err()
            .println("kv: keyspace %s is incomplete; drop it before you try again".formatted(name));
        throw e;
      }
    }
    return "into keyspace " + name;
  }

  /** In the pool it had, or in the first one where there is none of that name. */
  private static void create(ClusterAdmin admin, String name, KeyspaceRoute route) {
    boolean hasPool;
    try {
      hasPool = admin.map().pools().containsKey(route.pool());
    } catch (KvException e) {
      if (e.code() != ErrorCode.UNSUPPORTED) {
        throw e;
      }
      hasPool = false;
    }
    admin.createKeyspace(name, hasPool ? route.pool() : "", route.rule());
  }

  private void tellOfEventualPools(Restore restore) {
    Layout layout = restore.layout();
    for (KeyspaceRoute each : layout.routes().values()) {
      if (layout.pool(each).mode() == PoolMode.EVENTUAL
          && (keyspace == null || keyspace.equals(each.name()))) {
        terminal()
            .err()
            .println(
                "kv: keyspace %s is in an eventual pool, whose changes are not archived: it is as the backup of %s found it"
                    .formatted(each.name(), restore.backup()));
      }
    }
  }

  /** Reads a time with its zone, or how long ago. A time without a zone would be a guess. */
  static final class Moment implements ITypeConverter<Instant> {
    @Override
    public Instant convert(String text) {
      try {
        return OffsetDateTime.parse(text.strip().replace(' ', 'T')).toInstant();
      } catch (DateTimeParseException e) {
        if (text.matches("[\\d.]+")) {
          throw new TypeConversionException(
              text
                  + " could be a year, a timestamp or seconds ago (expected: a unit, as in 90s, or"
                  + " a time with its zone, such as 2026-12-18T14:03:00Z)");
        }
        Duration ago =
            TimeLength.parse(
                text.replaceFirst("^-| ago$", ""),
                ", or a time with its zone, such as 2026-12-18T14:03:00Z");
        return Instant.ofEpochMilli(Platform.system().clock().wallMillis()).minus(ago);
      }
    }
  }
}
