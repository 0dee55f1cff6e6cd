package dev.quoin.kv.cli;

import picocli.CommandLine.Command;

/** {@code kv bench}: the parent of the benchmarks that {@link BenchContribution}s provide. */
@Command(
    name = "bench",
    mixinStandardHelpOptions = true,
    description = "Run benchmarks on this machine and report percentiles and the settings used.",
    synopsisSubcommandLabel = "COMMAND")
final class BenchCommand {}
