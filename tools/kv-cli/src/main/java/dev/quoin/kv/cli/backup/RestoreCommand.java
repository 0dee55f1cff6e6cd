package dev.quoin.kv.cli.backup;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Scan;
import dev.quoin.kv.backup.Backups;
import dev.quoin.kv.backup.DroppedKeyspace;
import dev.quoin.kv.backup.Restore;
import dev.quoin.kv.cli.command.AdminCommand;
import dev.quoin.kv.cli.command.Confirmation;
import dev.quoin.kv.cli.command.DurationConverter;
import dev.quoin.kv.cli.command.Engines;
import dev.quoin.kv.cli.command.FailureReport;
import dev.quoin.kv.cli.command.LostLeases;
import dev.quoin.kv.cli.command.OpenStore;
import dev.quoin.kv.cli.command.RouteOption;
import dev.quoin.kv.cli.command.StoreOptions;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.command.Timestamps;
import dev.quoin.kv.cli.command.UsageException;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.cluster.recovery.NodeStorage;
import dev.quoin.kv.cluster.recovery.RouteChanges;
import dev.quoin.kv.core.export.Image;
import dev.quoin.kv.core.export.KeyspaceDefinition;
import dev.quoin.kv.core.export.Layout;
import dev.quoin.kv.server.backup.NewDirectory;
import dev.quoin.kv.spi.message.ClusterStatus;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.routing.ShardMap;
import dev.quoin.kv.spi.routing.ShardMap.KeyspaceRoute;
import dev.quoin.kv.spi.runtime.Platform;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** {@code kv restore}: restores a store, a cluster or a single keyspace to a point in time. */
@Command(
    name = "restore",
    description = {
      "Restore data from backups to a point in time.",
      "Restores everything into the new directory --data, or one --keyspace into a running cluster"
          + " or a local store. Existing data is never overwritten.",
      "If it can write to the location, a restore leaves a record there. That keeps"
          + " pruning from deleting the files that it is reading. It also makes the restored"
          + " store issue greater versions than other stores that were restored since the last"
          + " backup.",
      "Before it restores a keyspace under its own name, the command reads the backup, and"
          + " if it finds a queue or a task, asks whether the workers are stopped. --yes answers"
          + " that, and saves the reading."
    })
public final class RestoreCommand extends AdminCommand {
  private static final String NOTHING_RESTORED = "nothing was restored";

  @Option(
      names = "--from",
      paramLabel = "LOCATION",
      required = true,
      description = "Backup location: a local directory or s3://BUCKET/PREFIX.")
  String from = "";

  @Option(
      names = "--at",
      paramLabel = "TIME",
      converter = InstantConverter.class,
      description =
          "Point in time: a timestamp such as 2026-12-18T14:03:00Z, or an age such as 5m (default:"
              + " the latest).")
  @Nullable Instant at;

  @Option(names = "--keyspace", paramLabel = "NAME", description = "Restore only this keyspace.")
  @Nullable String keyspace;

  @Option(
      names = "--as",
      paramLabel = "NAME",
      description = "New name for the restored keyspace (default: its original name).")
  @Nullable String as;

  @Option(
      names = "--nodes",
      paramLabel = "NAME",
      split = ",",
      description = "Node names of the restored cluster (default: the original names).")
  @Nullable List<String> nodes;

  @Option(
      names = "--skip-damaged",
      description = "Report and skip damaged files. Their keys will be missing or out of date.")
  boolean skipDamaged;

  @Option(
      names = "--shard",
      paramLabel = "GROUP",
      description =
          "Restore only the keys of --keyspace that now belong to this group, which was recreated empty. Needs --at.")
  @Nullable Long shard;

  @Option(
      names = "--yes",
      description =
          "Do not ask for confirmation, such as whether the workers of restored queues are stopped.")
  boolean yes;

  @Mixin RouteOption route = new RouteOption();

  @Mixin StoreOptions store = new StoreOptions();

  private int skipped;

  RestoreCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  protected void run(Duration timeout) throws IOException {
    store.check();
    if (keyspace == null && (as != null || store.data == null)) {
      throw new UsageException(
          as != null
              ? "--as requires --keyspace"
              : "no restore target; use --data with a new directory, or --keyspace");
    }
    RouteChanges routes = route.changes();
    if (shard != null && (keyspace == null || at == null || store.data != null)) {
      throw new UsageException(
          "--shard requires a running cluster, --keyspace, and --at with a time before the shard was lost");
    }
    if (keyspace != null && store.data != null && !routes.rules().isEmpty()) {
      throw new UsageException("--route does not apply to one keyspace of a local store");
    }
    try (Backups backups = BackupCommand.open(from, terminal())) {
      Restore restore = at == null ? latest(backups, timeout) : backups.at(at);
      if (nodes != null && (keyspace != null || !restore.layout().isCluster())) {
        throw new UsageException("--nodes applies only when restoring a whole cluster");
      }
      if (skipDamaged) {
        restore =
            restore.skippingDamaged(problem -> {
              skipped++;
              terminal().err().println("kv: skipped: " + problem);
            });
      }
      String destination =
          keyspace == null
              ? restoreAll(routes.applyTo(restore), Objects.requireNonNull(store.data))
              : restoreKeyspace(restore, keyspace, as == null ? keyspace : as, routes, timeout);
      warnAboutEventualPools(restore);
      if (at == null) {
        terminal()
            .err()
            .printf(
                "kv: the backups in %s end at %s; later writes are not restored%n",
                from, restore.moment());
      }
      printer()
          .result(
              "restored %s%s %s"
                  .formatted(
                      restore.moment(),
                      skipped == 0 ? "" : ", without " + skipped + " damaged files,",
                      destination),
              new TreeMap<>(Map.of("moment", restore.moment().toString(), "skipped", skipped)));
    } catch (KvException e) {
      throw e.code() != ErrorCode.DAMAGED
          ? e
          : new FailureReport.WithAdvice(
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

  /** A stopped application archives nothing, so its backups may end before a second drop. */
  private boolean warnIfCreatedAgain(Restore restore, String name) {
    Optional<Instant> dropped = DroppedKeyspace.replacedIn(restore, name);
    dropped.ifPresent(moment ->
        terminal()
            .err()
            .printf(
                "kv: warning: keyspace %s was dropped after %s and created again; this restores only the new one, and the dropped one needs --at with that moment%n",
                name, moment));
    return dropped.isPresent();
  }

  private String restoreAll(Image image, Path directory) {
    Layout layout = image.layout();
    List<String> names = nodes == null ? layout.nodes() : nodes;
    NodeStorage storage =
        Engines.storage(store.engine == null ? layout.engine() : store.engine, store.settings);
    try (NewDirectory target = new NewDirectory(storage.platform().files(), directory)) {
      target.fill(image, names, storage);
      target.keep();
    }
    warnAboutReplicas(layout, names, terminal());
    LostLeases.printStep(terminal());
    return layout.isCluster() ? describe(directory, names, storage) : "into " + directory;
  }

  /** Warns about each pool that has more than the default number of replicas and too few nodes. */
  static void warnAboutReplicas(Layout layout, List<String> names, Terminal terminal) {
    for (Layout.Pool pool : layout.pools()) {
      if (pool.replicas() > Math.max(ClusterStatus.COPIES, names.size())) {
        terminal
            .err()
            .printf(
                "kv: warning: pool %s has only %s of its %s replicas until you add nodes%n",
                pool.name(), names.size(), pool.replicas());
      }
    }
  }

  /**
   * Returns a message that lists the data directories of a new cluster and says how to start it.
   */
  static String describe(Path directory, List<String> names, NodeStorage storage) {
    return "into %s; start each node with quoin.store.data set to its directory and engine %s"
        .formatted(
            names.stream()
                .map(name -> directory.resolve(name).toString())
                .collect(Collectors.joining(", ")),
            storage.engine().name());
  }

  private String restoreKeyspace(
      Restore restore, String source, String name, RouteChanges routes, Duration timeout)
      throws IOException {
    KeyspaceDefinition original =
        Objects.requireNonNull(restore.layout().definitions().get(restore.keyspace(source).name()));
    routes.check(List.of(source, name));
    RouteRule rule =
        Stream.of(name, source, RouteChanges.SINGLE_SHARD)
            .flatMap(key -> Stream.ofNullable(routes.rules().get(key)))
            .findFirst()
            .orElse(null);
    store.deferSyncs();
    boolean isNewStore = store.isMissing();
    try (OpenStore opened = store.open(terminal(), false, timeout)) {
      Predicate<Bytes> keys =
          shard != null && opened.kv() instanceof KvClient client
              ? keysOf(shard, client.admin().map(), source)
              : key -> true;
      RestoredKeyspace target = new RestoredKeyspace(opened, name, original, terminal().err());
      // A keyspace that has entries is refused below, so a question would only mislead.
      boolean asks =
          !yes
              && (shard != null
                  || opened
                      .kv()
                      .keyspace(name)
                      .scan(Scan.all().limit(1).keysOnly())
                      .entries()
                      .isEmpty());
      if (at == null && warnIfCreatedAgain(restore, source) && asks && as == null) {
        Confirmation.requireWithoutHanging(
            terminal(), "Restore the new keyspace?", NOTHING_RESTORED);
      }
      if (asks && target.warnIfEvicting()) {
        Confirmation.requireWithoutHanging(
            terminal(), "Restore it nevertheless?", NOTHING_RESTORED);
      }
      // No application runs on a local store that this command has open.
      if (asks
          && name.equals(source)
          && opened.kv() instanceof KvClient
          && RestoredJobs.areIn(restore, opened.kv().keyspace(name), keys)) {
        Confirmation.requireWithoutHanging(
            terminal(),
            "Keyspace %s has queues or tasks, and running workers would repeat finished jobs. Are their workers stopped?"
                .formatted(name),
            NOTHING_RESTORED);
      }
      target.create(rule);
      target.checkFits(() -> restore.largest(source, keys));
      try {
        restore.into(opened.kv().keyspace(name), source, keys);
      } catch (KvException e) {
        if (e.code() == ErrorCode.CONDITION_FAILED) {
          throw new FailureReport.WithAdvice(
              e,
              shard == null ? RestoredKeyspace.ADVICE_IF_IN_USE : RestoredKeyspace.USE_OTHER_NAME);
        }
        terminal()
            .err()
            .printf(
                "kv: keyspace %s is incomplete; %s%n",
                name,
                shard != null && name.equals(source)
                    ? "try again with --as NAME, and copy the entries from there"
                    : "drop it before you try again");
        throw e;
      }
      // The rest of a keyspace that lost one shard is live, and so are its limits.
      if (shard == null || !name.equals(source)) {
        target.limit();
      }
      target.warnAboutDifferences(rule);
    }
    return "into keyspace "
        + name
        + (isNewStore ? " of a newly created store in " + store.data : "");
  }

  private static Predicate<Bytes> keysOf(long group, ShardMap map, String keyspace) {
    KeyspaceRoute route = map.keyspace(keyspace);
    List<Long> groups =
        map.shards(route, KeyRange.all()).stream().map(ShardMap.Shard::group).toList();
    if (!groups.contains(group)) {
      throw new UsageException(
          "--shard: %s (expected: one of the groups that hold keyspace %s now, %s)"
              .formatted(group, keyspace, groups));
    }
    return key -> map.shard(route, key).group() == group;
  }

  private void warnAboutEventualPools(Restore restore) {
    Layout layout = restore.layout();
    for (KeyspaceRoute each : layout.routes().values()) {
      if (layout.pool(each).mode() == PoolMode.EVENTUAL
          && (keyspace == null || keyspace.equals(each.name()))) {
        terminal()
            .err()
            .println(
                "kv: keyspace %s was restored from the backup of %s only, because changes to eventual pools are not archived"
                    .formatted(each.name(), restore.backup()));
      }
    }
  }

  /**
   * Parses a timestamp with a zone offset, or an age. A timestamp without an offset is rejected.
   */
  static final class InstantConverter implements ITypeConverter<Instant> {
    @Override
    public Instant convert(String text) {
      try {
        return Timestamps.parse(text);
      } catch (DateTimeParseException e) {
        if (text.matches("[\\d.]+")) {
          throw new TypeConversionException(
              text
                  + " is ambiguous (expected: an age with a unit, such as 90s, or a timestamp with"
                  + " a time zone, such as 2026-12-18T14:03:00Z)");
        }
        Duration ago =
            DurationConverter.parse(
                text.replaceFirst("^-| ago$", ""),
                ", or a timestamp with a time zone, such as 2026-12-18T14:03:00Z");
        return Instant.ofEpochMilli(Platform.system().clock().wallMillis()).minus(ago);
      }
    }
  }
}
