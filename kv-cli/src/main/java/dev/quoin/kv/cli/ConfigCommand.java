package dev.quoin.kv.cli;

import dev.quoin.kv.server.config.EffectiveSetting;
import dev.quoin.kv.server.config.NodeConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kv config}: the settings that a node started from here would have. */
@Command(
    name = "config",
    description = {
      "Prints the settings that 'kv server' would run with in this environment, and where each"
          + " comes from. Secrets are masked."
    },
    sortOptions = false)
final class ConfigCommand extends TerminalCommand implements Callable<Integer> {
  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "The configuration; without it, the defaults and the environment alone.")
  @Nullable Path config;

  @Option(names = "--changed", description = "Only what the file or the environment sets.")
  boolean changed;

  @Option(
      names = "-w",
      paramLabel = "FORM",
      defaultValue = "table",
      description = "How answers are written: simple, json or table (default: ${DEFAULT-VALUE}).")
  OutputForm form = OutputForm.TABLE;

  ConfigCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  public Integer call() throws IOException {
    // Validated first: a secret under a misspelled name would not be masked.
    if (config == null) {
      NodeConfig.parse("", "the defaults", System.getenv());
    } else {
      ServerCommand.read(config);
    }
    Rows rows = new Rows(form, terminal(), "setting", "value", "source");
    for (EffectiveSetting setting : EffectiveSetting.list(config, System.getenv())) {
      if (!changed || !setting.isDefault()) {
        rows.add(setting.name(), setting.value(), setting.source());
      }
    }
    rows.end();
    terminal().out().flush();
    return 0;
  }
}
