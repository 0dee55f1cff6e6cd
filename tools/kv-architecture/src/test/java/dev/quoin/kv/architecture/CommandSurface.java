package dev.quoin.kv.architecture;

import com.typesafe.config.ConfigFactory;
import dev.quoin.kv.cli.Commands;
import java.util.SortedSet;
import java.util.TreeSet;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Lists each command, flag and node setting, one per line. */
final class CommandSurface {
  private CommandSurface() {}

  static SortedSet<String> lines() {
    SortedSet<String> lines = new TreeSet<>();
    add(Commands.all().getCommandSpec(), lines);
    ConfigFactory.parseResources("dev/quoin/kv/server/config/reference.conf")
        .entrySet()
        .forEach(setting -> lines.add("setting " + setting.getKey()));
    return lines;
  }

  private static void add(CommandSpec command, SortedSet<String> lines) {
    lines.add("$ " + command.qualifiedName());
    for (OptionSpec option : command.options()) {
      for (String name : option.names()) {
        lines.add("$ " + command.qualifiedName() + " " + name);
      }
    }
    command.subcommands().values().forEach(subcommand -> add(subcommand.getCommandSpec(), lines));
  }
}
