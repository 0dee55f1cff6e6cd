package dev.quoin.kv.cluster.shard.snapshot;

import dev.quoin.kv.spi.runtime.FileStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;

/**
 * What comparisons know about one engine of a replica, as empty files next to it. Their names begin
 * with "current", so that earlier releases delete them with the directory.
 *
 * <pre>
 *   current-N-differs       engine-N differs from the majority
 *   current-N-disputed      the replicas differ, and no majority says which are right
 *   current-N-copy-of-NODE  engine-N is a copy that no comparison has confirmed
 * </pre>
 */
record EngineMarks(FileStore files, Path root, long number) {
  private static final String DIFFERS = "differs";
  private static final String DISPUTED = "disputed";
  private static final String COPY = "copy-of-";

  boolean differs() {
    return files.exists(file(DIFFERS));
  }

  void markAsDiffering() throws IOException {
    add(DIFFERS);
  }

  void markAsDisputed() throws IOException {
    add(DISPUTED);
  }

  void markAsCopy(String origin) throws IOException {
    add(COPY + origin);
  }

  Provenance provenance() throws IOException {
    List<String> marks = list();
    return new Provenance(
        number,
        marks.stream()
            .filter(mark -> mark.startsWith(COPY))
            .map(mark -> mark.substring(COPY.length()))
            .findFirst()
            .orElse(null),
        marks.contains(DISPUTED));
  }

  /** Removes the marks that end when a majority agrees with the engine. */
  void confirm() throws IOException {
    remove(mark -> !mark.equals(DIFFERS));
  }

  void clear() throws IOException {
    remove(mark -> true);
  }

  private void add(String mark) throws IOException {
    if (!files.exists(file(mark))) {
      files.open(file(mark), FileStore.OpenMode.CREATE).close();
    }
    files.syncDirectory(root);
  }

  private void remove(Predicate<String> which) throws IOException {
    for (String mark : list().stream().filter(which).toList()) {
      files.delete(file(mark));
    }
  }

  private List<String> list() throws IOException {
    return files.list(root).stream()
        .map(file -> file.getFileName().toString())
        .filter(name -> name.startsWith(prefix()))
        .map(name -> name.substring(prefix().length()))
        .toList();
  }

  private Path file(String mark) {
    return root.resolve(prefix() + mark);
  }

  private String prefix() {
    return "current-" + number + "-";
  }
}
