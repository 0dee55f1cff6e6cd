package dev.quoin.kv.cli;

import dev.quoin.kv.cli.command.AdminCommand;
import dev.quoin.kv.cli.command.NodeOptions;
import dev.quoin.kv.cli.command.Release;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.client.KvClient;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "version",
    description = "Print the version of kv and, with --endpoints, the version of a node.")
final class VersionCommand extends AdminCommand {
  @Mixin NodeOptions nodes = new NodeOptions();

  VersionCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  protected void run(Duration timeout) throws IOException {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("version", Release.VERSION);
    String text = "quoin " + Release.VERSION;
    if (!nodes.isUnset()) {
      try (KvClient client = nodes.client(timeout)) {
        Map<String, String> node = client.describe();
        fields.put("node", String.valueOf(node.get("node")));
        fields.put("nodeVersion", String.valueOf(node.get("version")));
        text += "\nnode %s: quoin %s".formatted(node.get("node"), node.get("version"));
      }
    }
    printer().result(text, fields);
  }
}
