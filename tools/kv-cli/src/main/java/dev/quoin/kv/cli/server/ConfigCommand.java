package dev.quoin.kv.cli.server;

import dev.quoin.kv.cli.command.OutputFormat;
import dev.quoin.kv.cli.command.RowPrinter;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.command.TerminalCommand;
import dev.quoin.kv.server.config.EffectiveSetting;
import dev.quoin.kv.server.config.NodeSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "config",
    description = {
      "Show the effective node configuration.",
      "Prints each setting that 'kv server' would use in this environment, along with its source."
          + " Secrets are masked."
    })
public final class ConfigCommand extends TerminalCommand implements Callable<Integer> {
  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "Configuration file. If omitted, only defaults and environment variables apply.")
  @Nullable Path config;

  @Option(
      names = "--changed",
      description = "Show only the settings that the file or the environment sets.")
  boolean changed;

  @Option(
      names = "-w",
      paramLabel = "FORMAT",
      defaultValue = "table",
      description = "Output format: simple, json or table (default: ${DEFAULT-VALUE}).")
  OutputFormat format = OutputFormat.TABLE;

  ConfigCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  public Integer call() throws IOException {
    // Validate before printing, because a secret under a misspelled name would not be masked.
    NodeSettings settings =
        config == null
            ? NodeSettings.parse("", "the defaults", System.getenv())
            : ServerCommand.read(config);
    RowPrinter rows = new RowPrinter(format, terminal(), "setting", "value", "source");
    for (EffectiveSetting setting : settings.effective()) {
      if (!changed || !setting.isDefault()) {
        rows.add(setting.name(), setting.value(), setting.source());
      }
    }
    rows.end();
    terminal().out().flush();
    return 0;
  }
}
