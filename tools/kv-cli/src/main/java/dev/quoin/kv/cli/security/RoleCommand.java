package dev.quoin.kv.cli.security;

import dev.quoin.kv.cli.command.OpenStore;
import dev.quoin.kv.cli.command.RowPrinter;
import dev.quoin.kv.cli.command.StoreAdminCommand;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.command.UsageException;
import dev.quoin.kv.server.access.Accounts;
import dev.quoin.kv.server.access.Grant;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "role",
    mixinStandardHelpOptions = true,
    description = {
      "Create, list and remove roles.",
      "A role is a set of grants, such as read,write:carts (all keys of a keyspace), read:users/eu-"
          + " (keys with a prefix) or read:* (all keyspaces). The built-in admin role has all"
          + " permissions."
    },
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {RoleCommand.Create.class, RoleCommand.ListAll.class, RoleCommand.Remove.class})
public final class RoleCommand {
  @Command(
      name = "create",
      description = "Create a role, or replace the grants of an existing role.")
  static final class Create extends StoreAdminCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the role.")
    String name = "";

    @Parameters(
        index = "1..*",
        arity = "1..*",
        paramLabel = "GRANT",
        description =
            "Permissions (read, write, admin), a colon, and a keyspace with an optional key prefix,"
                + " such as read,write:carts or read:users/eu-.")
    List<String> grants = List.of();

    Create(Terminal terminal) {
      super(terminal);
    }

    @Override
    protected void run(OpenStore opened) throws IOException {
      new Accounts(opened.kv()).putRole(name, grants.stream().map(Grant::parse).toList());
      printer().result("OK", Map.of("created", name));
    }
  }

  @Command(name = "list", description = "List roles and their grants.")
  static final class ListAll extends StoreAdminCommand {
    ListAll(Terminal terminal) {
      super(terminal);
      store.useReadOnly();
    }

    @Override
    protected void run(OpenStore opened) throws IOException {
      RowPrinter rows = new RowPrinter(format, terminal(), "role", "grants");
      for (Map.Entry<String, List<Grant>> role : new Accounts(opened.kv()).roles().entrySet()) {
        rows.add(
            role.getKey(),
            role.getValue().stream().map(Grant::toString).collect(Collectors.joining(" ")));
      }
      rows.end();
    }
  }

  @Command(
      name = "remove",
      description = "Remove a role. Its users lose the permissions that no other role grants them.")
  static final class Remove extends StoreAdminCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the role.")
    String name = "";

    Remove(Terminal terminal) {
      super(terminal);
    }

    @Override
    protected void run(OpenStore opened) throws IOException {
      if (!new Accounts(opened.kv()).removeRole(name)) {
        throw new UsageException("role " + name + " does not exist; see 'kv role list'");
      }
      printer().result("OK", Map.of("removed", name));
    }
  }
}
