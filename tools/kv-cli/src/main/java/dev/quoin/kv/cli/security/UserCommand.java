package dev.quoin.kv.cli.security;

import dev.quoin.kv.cli.command.OpenStore;
import dev.quoin.kv.cli.command.Passwords;
import dev.quoin.kv.cli.command.RowPrinter;
import dev.quoin.kv.cli.command.StoreAdminCommand;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.command.UsageException;
import dev.quoin.kv.server.access.Accounts;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "user",
    mixinStandardHelpOptions = true,
    description = {
      "Create, list, change and remove users.",
      "Users apply to nodes with authentication enabled (quoin.security.enabled). Changes take"
          + " effect within a second."
    },
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      UserCommand.Create.class,
      UserCommand.ListAll.class,
      UserCommand.Roles.class,
      UserCommand.Password.class,
      UserCommand.Remove.class
    })
public final class UserCommand {
  abstract static class SingleUserCommand extends StoreAdminCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the user.")
    String name = "";

    SingleUserCommand(Terminal terminal) {
      super(terminal);
    }
  }

  @Command(
      name = "create",
      description = {
        "Create a user.",
        "Prompts for the password, or reads it from the first line of standard input."
      })
  static final class Create extends SingleUserCommand {
    @Option(
        names = "--role",
        paramLabel = "ROLE",
        description = "Role to assign; repeatable. The admin role has all permissions.")
    List<String> roles = List.of();

    Create(Terminal terminal) {
      super(terminal);
    }

    @Override
    protected void run(OpenStore opened) throws IOException {
      Accounts accounts = new Accounts(opened.kv());
      if (accounts.users().containsKey(name)) {
        throw new UsageException(
            "user "
                + name
                + " already exists; use 'kv user roles' or 'kv user password' to change it");
      }
      accounts.putUser(name, Passwords.readNew(terminal(), name), roles);
      printer().result("OK", Map.of("created", name));
    }
  }

  @Command(name = "list", description = "List users and their roles.")
  static final class ListAll extends StoreAdminCommand {
    ListAll(Terminal terminal) {
      super(terminal);
      store.useReadOnly();
    }

    @Override
    protected void run(OpenStore opened) throws IOException {
      RowPrinter rows = new RowPrinter(format, terminal(), "user", "roles");
      for (Map.Entry<String, List<String>> user : new Accounts(opened.kv()).users().entrySet()) {
        rows.add(user.getKey(), String.join(",", user.getValue()));
      }
      rows.end();
    }
  }

  @Command(name = "roles", description = "Replace the roles of a user.")
  static final class Roles extends SingleUserCommand {
    @Parameters(
        index = "1..*",
        paramLabel = "ROLE",
        description = "Complete list of the user's new roles.")
    List<String> roles = List.of();

    Roles(Terminal terminal) {
      super(terminal);
    }

    @Override
    protected void run(OpenStore opened) throws IOException {
      new Accounts(opened.kv()).changeRoles(name, roles);
      printer().result("OK", Map.of("changed", name));
    }
  }

  @Command(
      name = "password",
      description = {
        "Change the password of a user.",
        "Prompts for the password, or reads it from the first line of standard input. Connections"
            + " authenticated with the old password lose access."
      })
  static final class Password extends SingleUserCommand {
    Password(Terminal terminal) {
      super(terminal);
    }

    @Override
    protected void run(OpenStore opened) throws IOException {
      new Accounts(opened.kv()).changePassword(name, Passwords.readNew(terminal(), name));
      printer().result("OK", Map.of("changed", name));
    }
  }

  @Command(
      name = "remove",
      description = {"Remove a user, except the last administrator.", Remove.TOKENS})
  static final class Remove extends SingleUserCommand {
    static final String TOKENS =
        "Tokens created with --role stay valid until they expire. To revoke them, remove their"
            + " signing key from quoin.security.tokens.keys.";

    Remove(Terminal terminal) {
      super(terminal);
    }

    @Override
    protected void run(OpenStore opened) throws IOException {
      if (!new Accounts(opened.kv()).removeUser(name)) {
        throw new UsageException("user " + name + " does not exist; see 'kv user list'");
      }
      printer().result("OK", Map.of("removed", name));
      terminal().err().println("kv: " + TOKENS);
    }
  }
}
