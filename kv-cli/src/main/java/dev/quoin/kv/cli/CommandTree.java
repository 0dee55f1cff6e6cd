package dev.quoin.kv.cli;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.ServiceLoader;
import picocli.CommandLine;
import picocli.CommandLine.IFactory;

/**
 * The verbs of {@code kv}. One that is named is made alone: to read the annotations of all others
 * would take longer than most of them run.
 */
public final class CommandTree {
  private static final Map<String, Class<?>> VERBS = new LinkedHashMap<>();

  static {
    VERBS.put("put", PutCommand.class);
    VERBS.put("get", GetCommand.class);
    VERBS.put("del", DelCommand.class);
    VERBS.put("ttl", TtlCommand.class);
    VERBS.put("incr", IncrCommand.class);
    VERBS.put("append", AppendCommand.class);
    VERBS.put("txn", TxnCommand.class);
    VERBS.put("lock", LockCommand.class);
    VERBS.put("scan", ScanCommand.class);
    VERBS.put("count", CountCommand.class);
    VERBS.put("watch", WatchCommand.class);
    VERBS.put("shell", ShellCommand.class);
    VERBS.put("load", LoadCommand.class);
    VERBS.put("dump", DumpCommand.class);
    VERBS.put("verify", VerifyCommand.class);
    VERBS.put("status", StatusCommand.class);
    VERBS.put("keyspace", KeyspaceCommand.class);
    VERBS.put("pool", PoolCommand.class);
    VERBS.put("user", UserCommand.class);
    VERBS.put("role", RoleCommand.class);
    VERBS.put("node", NodeCommand.class);
    VERBS.put("cluster", ClusterCommand.class);
    VERBS.put("upgrade", UpgradeCommand.class);
    VERBS.put("certs", CertsCommand.class);
    VERBS.put("token", TokenCommand.class);
    VERBS.put("dev", DevCommand.class);
    VERBS.put("server", ServerCommand.class);
    VERBS.put("config", ConfigCommand.class);
    VERBS.put("help", HelpCommand.class);
    VERBS.put("version", VersionCommand.class);
  }

  private CommandTree() {}

  /** Returns {@code kv} with everything that can be typed behind it, for those who describe it. */
  public static CommandLine whole() {
    return whole(Terminal.ofProcess());
  }

  /** Returns the same, to run any of it. */
  static CommandLine whole(Terminal terminal) {
    return whole(new CommandFactory(terminal));
  }

  /**
   * Returns as much of {@code kv} as it takes to run a command, or to say what is wrong with it.
   */
  static CommandLine forCommand(Terminal terminal, String... arguments) {
    IFactory factory = new CommandFactory(terminal);
    Class<?> verb = arguments.length == 0 ? null : VERBS.get(arguments[0]);
    if (verb == null) {
      return whole(factory);
    }
    CommandLine kv = new CommandLine(new KvCommand(), factory);
    kv.addSubcommand(new CommandLine(verb, factory));
    return kv;
  }

  private static CommandLine whole(IFactory factory) {
    CommandLine kv = new CommandLine(new KvCommand(), factory);
    VERBS.values().forEach(verb -> kv.addSubcommand(new CommandLine(verb, factory)));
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
    return kv;
  }
}
