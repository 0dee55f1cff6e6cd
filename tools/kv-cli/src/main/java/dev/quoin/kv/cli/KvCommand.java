package dev.quoin.kv.cli;

import dev.quoin.kv.cli.command.Release;
import picocli.CommandLine.Command;

/** The top-level {@code kv} command, which only groups the subcommands. */
@Command(
    name = "kv",
    mixinStandardHelpOptions = true,
    version = "quoin " + Release.VERSION,
    description =
        "Read, write and administer a Quoin key-value store, in a local directory or on a cluster.",
    synopsisSubcommandLabel = "COMMAND",
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:success",
      "1:key not found, condition not met, or watch history no longer available",
      "2:usage error or access denied",
      "3:unavailable or timed out",
      "4:in doubt: the change may have been applied",
      "5:damaged data",
      "6:'kv lock' lost its lock",
    })
final class KvCommand {}
