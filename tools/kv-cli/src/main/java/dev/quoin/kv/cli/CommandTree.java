package dev.quoin.kv.cli;

import dev.quoin.kv.cli.admin.CompactCommand;
import dev.quoin.kv.cli.admin.KeyspaceCommand;
import dev.quoin.kv.cli.admin.MoveCommand;
import dev.quoin.kv.cli.admin.NodeCommand;
import dev.quoin.kv.cli.admin.PoolCommand;
import dev.quoin.kv.cli.admin.SalvageCommand;
import dev.quoin.kv.cli.admin.ShardCommand;
import dev.quoin.kv.cli.admin.StatusCommand;
import dev.quoin.kv.cli.admin.UpgradeCommand;
import dev.quoin.kv.cli.admin.VerifyCommand;
import dev.quoin.kv.cli.backup.BackupCommand;
import dev.quoin.kv.cli.backup.RecoverCommand;
import dev.quoin.kv.cli.backup.RestoreCommand;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.command.TerminalCommand;
import dev.quoin.kv.cli.data.AppendCommand;
import dev.quoin.kv.cli.data.CountCommand;
import dev.quoin.kv.cli.data.DelCommand;
import dev.quoin.kv.cli.data.GetCommand;
import dev.quoin.kv.cli.data.IncrCommand;
import dev.quoin.kv.cli.data.LockCommand;
import dev.quoin.kv.cli.data.PutCommand;
import dev.quoin.kv.cli.data.ScanCommand;
import dev.quoin.kv.cli.data.TtlCommand;
import dev.quoin.kv.cli.data.TxnCommand;
import dev.quoin.kv.cli.data.WatchCommand;
import dev.quoin.kv.cli.dev.DevCommand;
import dev.quoin.kv.cli.records.DumpCommand;
import dev.quoin.kv.cli.records.LoadCommand;
import dev.quoin.kv.cli.recordstore.QueueCommand;
import dev.quoin.kv.cli.recordstore.TableCommand;
import dev.quoin.kv.cli.security.CertsCommand;
import dev.quoin.kv.cli.security.RoleCommand;
import dev.quoin.kv.cli.security.TokenCommand;
import dev.quoin.kv.cli.security.UserCommand;
import dev.quoin.kv.cli.server.ClusterCommand;
import dev.quoin.kv.cli.server.ConfigCommand;
import dev.quoin.kv.cli.server.ServerCommand;
import java.lang.reflect.Constructor;
import java.lang.reflect.Member;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.ServiceLoader;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.IFactory;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Builds the picocli command tree of {@code kv}. When the arguments name a built-in command, only
 * that command is built: reading all annotations takes longer than running most commands.
 */
public final class CommandTree {
  private static final Map<String, Class<?>> COMMANDS = new LinkedHashMap<>();

  static {
    COMMANDS.put("put", PutCommand.class);
    COMMANDS.put("get", GetCommand.class);
    COMMANDS.put("del", DelCommand.class);
    COMMANDS.put("ttl", TtlCommand.class);
    COMMANDS.put("incr", IncrCommand.class);
    COMMANDS.put("append", AppendCommand.class);
    COMMANDS.put("txn", TxnCommand.class);
    COMMANDS.put("lock", LockCommand.class);
    COMMANDS.put("scan", ScanCommand.class);
    COMMANDS.put("count", CountCommand.class);
    COMMANDS.put("watch", WatchCommand.class);
    COMMANDS.put("shell", ShellCommand.class);
    COMMANDS.put("load", LoadCommand.class);
    COMMANDS.put("dump", DumpCommand.class);
    COMMANDS.put("queue", QueueCommand.class);
    COMMANDS.put("table", TableCommand.class);
    COMMANDS.put("verify", VerifyCommand.class);
    COMMANDS.put("salvage", SalvageCommand.class);
    COMMANDS.put("backup", BackupCommand.class);
    COMMANDS.put("restore", RestoreCommand.class);
    COMMANDS.put("recover", RecoverCommand.class);
    COMMANDS.put("status", StatusCommand.class);
    COMMANDS.put("keyspace", KeyspaceCommand.class);
    COMMANDS.put("pool", PoolCommand.class);
    COMMANDS.put("shard", ShardCommand.class);
    COMMANDS.put("move", MoveCommand.class);
    COMMANDS.put("compact", CompactCommand.class);
    COMMANDS.put("user", UserCommand.class);
    COMMANDS.put("role", RoleCommand.class);
    COMMANDS.put("node", NodeCommand.class);
    COMMANDS.put("cluster", ClusterCommand.class);
    COMMANDS.put("upgrade", UpgradeCommand.class);
    COMMANDS.put("certs", CertsCommand.class);
    COMMANDS.put("token", TokenCommand.class);
    COMMANDS.put("dev", DevCommand.class);
    COMMANDS.put("server", ServerCommand.class);
    COMMANDS.put("config", ConfigCommand.class);
    COMMANDS.put("help", HelpCommand.class);
    COMMANDS.put("version", VersionCommand.class);
  }

  private CommandTree() {}

  /** Returns the complete command tree, for generating documentation and completion scripts. */
  public static CommandLine whole() {
    return whole(Terminal.ofProcess());
  }

  /** Returns the complete command tree, bound to {@code terminal}. */
  static CommandLine whole(Terminal terminal) {
    return whole(new CommandFactory(terminal));
  }

  /**
   * Returns the part of the tree that is needed to run the arguments or to report a usage error.
   */
  static CommandLine forCommand(Terminal terminal, String... arguments) {
    IFactory factory = new CommandFactory(terminal);
    Class<?> type = arguments.length == 0 ? null : COMMANDS.get(arguments[0]);
    if (type == null) {
      return whole(factory);
    }
    CommandLine kv = new CommandLine(new KvCommand(), factory);
    kv.addSubcommand(new CommandLine(type, factory));
    return kv.setHelpFactory(OwnOptionsFirst::new);
  }

  private static CommandLine whole(IFactory factory) {
    CommandLine kv = new CommandLine(new KvCommand(), factory);
    COMMANDS.values().forEach(type -> kv.addSubcommand(new CommandLine(type, factory)));
    CommandLine bench = new CommandLine(new BenchCommand(), factory);
    for (BenchContribution contribution : ServiceLoader.load(BenchContribution.class)) {
      bench.addSubcommand(contribution.command());
    }
    if (!bench.getSubcommands().isEmpty()) {
      kv.addSubcommand(bench);
    }
    for (CommandContribution contribution : ServiceLoader.load(CommandContribution.class)) {
      kv.addSubcommand(contribution.command());
    }
    return kv.setHelpFactory(OwnOptionsFirst::new);
  }

  /** Instantiates commands for picocli, passing the terminal to each {@link TerminalCommand}. */
  private record CommandFactory(Terminal terminal) implements IFactory {

    @Override
    public <K> K create(Class<K> type) throws Exception {
      if (TerminalCommand.class.isAssignableFrom(type)) {
        Constructor<K> constructor = type.getDeclaredConstructor(Terminal.class);
        constructor.setAccessible(true);
        return constructor.newInstance(terminal);
      }
      return CommandLine.defaultFactory().create(type);
    }
  }

  /** Lists a command's own options before the options that many commands share. */
  private static final class OwnOptionsFirst extends Help {
    OwnOptionsFirst(CommandSpec command, ColorScheme colors) {
      super(command, colors);
    }

    @Override
    public Comparator<OptionSpec> createDefaultOptionSort() {
      return Comparator.comparing(option ->
          option.userObject() instanceof Member member
              && member.getDeclaringClass().getPackage() == TerminalCommand.class.getPackage());
    }
  }
}
