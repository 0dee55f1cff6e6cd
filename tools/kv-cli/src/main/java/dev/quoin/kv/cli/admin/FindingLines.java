package dev.quoin.kv.cli.admin;

import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.core.Finding;
import dev.quoin.kv.spi.storage.Damage;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Abridges a damage report. One missing file can affect every entry, so this prints only the first
 * findings of each effect and keyspace, and counts the rest. It always prints a named lost key.
 */
final class FindingLines {
  private static final int MAX_SIMILAR = 10;

  private record Kind(Damage.Effect effect, @Nullable String keyspace) {}

  private final Map<Kind, Long> counts = new LinkedHashMap<>();
  private final Consumer<Finding> printer;
  private final boolean printsAll;

  FindingLines(Consumer<Finding> printer, boolean printsAll) {
    this.printer = printer;
    this.printsAll = printsAll;
  }

  void add(Finding finding) {
    if (printsAll
        || (finding.effect() == Damage.Effect.LOST && finding.key() != null)
        || counts.merge(new Kind(finding.effect(), finding.keyspace()), 1L, Long::sum)
            <= MAX_SIMILAR) {
      printer.accept(finding);
    }
  }

  /** Prints the number of omitted findings of each kind. */
  void end() {
    counts.forEach((kind, count) -> {
      if (count > MAX_SIMILAR) {
        String rest =
            "%s more; '%s verify -w json' on the damaged store lists them all"
                .formatted(count - MAX_SIMILAR, Terminal.commandName());
        printer.accept(new Finding(kind.effect(), kind.keyspace(), null, rest));
      }
    });
  }
}
