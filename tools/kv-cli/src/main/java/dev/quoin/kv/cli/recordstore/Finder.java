package dev.quoin.kv.cli.recordstore;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.command.UsageException;
import dev.quoin.kv.records.RecordStore;
import dev.quoin.kv.records.TaskStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Finds queues and tables by name, in all record stores or in those that its options select. */
final class Finder {
  /** The keyspaces of Quoin itself begin with this. */
  private static final String INTERNAL = "quoin.";

  private static final int MAX_CANDIDATES = 5;

  /** What to look for. */
  enum Kind {
    /** A queue leaves no trace once its last job is complete. */
    QUEUE("queue", " with jobs or dead letters", RecordStore::queues),
    TASK("recurring task", "", TaskStatus::names),
    TABLE("table", "", RecordStore::tables);

    private final String noun;
    private final String condition;

    @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
    private final Function<RecordStore, List<String>> names;

    Kind(String noun, String condition, Function<RecordStore, List<String>> names) {
      this.names = names;
      this.noun = noun;
      this.condition = condition;
    }
  }

  @Option(
      names = "--keyspace",
      paramLabel = "NAME",
      description = "Look only in this keyspace (default: all that you may read).")
  @Nullable String keyspace;

  @Option(
      names = "--store",
      paramLabel = "NAME",
      description = "Look only in the record store of this name, such as that of a tenant.")
  @Nullable String storeName;

  private final List<String> forbidden = new ArrayList<>();
  private boolean hasSeenStore;

  /** Returns all of a kind, and says on standard error if the result is empty or incomplete. */
  List<Found> all(Kv kv, Kind kind, Terminal terminal) {
    List<Found> found = search(kv, kind);
    if (found.isEmpty()) {
      checkNothingForbidden("no " + kind.noun + kind.condition + where());
      terminal
          .err()
          .println(
              hasSeenStore
                  ? "kv: there is no " + kind.noun + kind.condition + where()
                  : "kv: there is no record store with data" + where());
    } else if (!forbidden.isEmpty()) {
      terminal.err().println("kv: skipped without a read grant: " + String.join(", ", forbidden));
    }
    return found;
  }

  /** Returns the only one of a name. */
  Found one(Kv kv, Kind kind, String name) {
    List<Found> found = search(kv, kind).stream().filter(each -> each.name().equals(name)).toList();
    if (found.size() > 1) {
      throw new UsageException(
          "%s record stores have a %s %s; choose one with %s%s"
              .formatted(
                  found.size(),
                  kind.noun,
                  name,
                  found.stream()
                      .limit(MAX_CANDIDATES)
                      .map(Found::options)
                      .collect(Collectors.joining(", or ")),
                  found.size() > MAX_CANDIDATES ? ", and so on" : ""));
    } else if (found.isEmpty()) {
      String missing = "no " + kind.noun + " " + name + kind.condition + where();
      checkNothingForbidden(missing);
      throw KvException.notApplied(
          ErrorCode.CONDITION_FAILED,
          "there is %s; 'kv %s list' shows what is stored".formatted(missing, kind.noun));
    }
    return found.get(0);
  }

  private void checkNothingForbidden(String missing) {
    if (!forbidden.isEmpty()) {
      throw KvException.notApplied(
          ErrorCode.FORBIDDEN,
          "found %s, but you may not read keyspace %s; ask for a read grant, or name a record store that your grant covers with --keyspace and --store"
              .formatted(missing, String.join(", ", forbidden)));
    }
  }

  private String where() {
    return (storeName == null ? "" : " under the name " + storeName)
        + (keyspace == null ? "" : " in keyspace " + keyspace);
  }

  /** Returns all of a kind that the user may read. */
  List<Found> search(Kv kv, Kind kind) {
    List<Found> found = new ArrayList<>();
    for (String space : keyspaces(kv)) {
      try {
        for (String each : storeName == null ? RecordStore.names(kv, space) : List.of(storeName)) {
          RecordStore store = open(kv, space, each);
          kind.names.apply(store).forEach(name -> found.add(new Found(space, each, store, name)));
          hasSeenStore = true;
        }
      } catch (KvException e) {
        if (e.code() != ErrorCode.FORBIDDEN) {
          throw e;
        }
        forbidden.add(space);
      }
    }
    return found;
  }

  private List<String> keyspaces(Kv kv) {
    return keyspace != null
        ? List.of(keyspace)
        : kv.keyspaces().stream().filter(name -> !name.startsWith(INTERNAL)).sorted().toList();
  }

  private static RecordStore open(Kv kv, String space, String name) {
    try {
      return RecordStore.of(kv, space, name);
    } catch (IllegalArgumentException e) {
      throw new UsageException(String.valueOf(e.getMessage()));
    }
  }
}
