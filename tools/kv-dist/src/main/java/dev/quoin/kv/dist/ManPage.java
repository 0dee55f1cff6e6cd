package dev.quoin.kv.dist;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Renders a command and all its subcommands as one man page in roff. Options that many subcommands
 * share are described once, under COMMON OPTIONS.
 */
final class ManPage {
  /** An option counts as common if at least this many subcommands accept it. */
  private static final int COMMON_OPTION_THRESHOLD = 4;

  private final StringBuilder page = new StringBuilder();
  private final List<CommandSpec> subcommands = new ArrayList<>();

  /** The options of all subcommands, grouped by their rendered entry. */
  private final Map<String, List<OptionSpec>> options = new LinkedHashMap<>();

  private ManPage(CommandSpec command) {
    addSubcommands(command);
    subcommands.forEach(subcommand ->
        subcommand
            .options()
            .forEach(option ->
                options.computeIfAbsent(entry(option), any -> new ArrayList<>()).add(option)));
    header(command);
    line(".SH COMMANDS");
    subcommands.forEach(this::subcommand);
    line(".SH COMMON OPTIONS");
    options.forEach((entry, all) -> page.append(all.size() < COMMON_OPTION_THRESHOLD ? "" : entry));
    exitCodes(command);
  }

  static String of(CommandSpec command) {
    return new ManPage(command).page.toString();
  }

  private void addSubcommands(CommandSpec parent) {
    for (CommandLine each : parent.subcommands().values()) {
      if (each.getSubcommands().isEmpty()) {
        subcommands.add(each.getCommandSpec());
      } else {
        addSubcommands(each.getCommandSpec());
      }
    }
  }

  private void header(CommandSpec command) {
    line(".TH " + command.name().toUpperCase(Locale.ROOT) + " 1 \"\" Quoin");
    // Turn off hyphenation, which would break up names and addresses.
    line(".nh");
    line(".SH NAME");
    line(command.name() + " \\- " + text(command.usageMessage().description()));
    line(".SH SYNOPSIS");
    line(
        "\\fB" + command.name() + "\\fR \\fICOMMAND\\fR [\\fIOPTION\\fR]... [\\fIARGUMENT\\fR]...");
  }

  private void subcommand(CommandSpec subcommand) {
    String arguments =
        subcommand.positionalParameters().stream()
            .map(each -> each.required() ? each.paramLabel() : "[" + each.paramLabel() + "]")
            .collect(Collectors.joining(" "));
    line(".SS " + text(subcommand.qualifiedName() + " " + arguments).strip());
    line(text(subcommand.usageMessage().description()));
    for (PositionalParamSpec parameter : subcommand.positionalParameters()) {
      page.append(entry("\\fI" + text(parameter.paramLabel()) + "\\fR", parameter));
    }
    List<String> common = new ArrayList<>();
    for (OptionSpec option : subcommand.options()) {
      String entry = entry(option);
      if (options.getOrDefault(entry, List.of()).size() < COMMON_OPTION_THRESHOLD) {
        page.append(entry);
      } else {
        common.add("\\fB" + text(option.longestName()) + "\\fR");
      }
    }
    line(".PP");
    line("Common options: " + String.join(", ", common));
  }

  private void exitCodes(CommandSpec command) {
    line(".SH EXIT STATUS");
    command
        .usageMessage()
        .exitCodeList()
        .forEach((code, meaning) -> line(".TP\n\\fB" + code + "\\fR\n" + text(meaning)));
  }

  private static String entry(OptionSpec option) {
    String names = "\\fB" + text(String.join(", ", option.names())) + "\\fR";
    return entry(
        option.arity().max() == 0 ? names : names + " \\fI" + text(option.paramLabel()) + "\\fR",
        option);
  }

  private static String entry(String name, ArgSpec argument) {
    return ".TP\n" + name + "\n" + text(argument.description()) + "\n";
  }

  private void line(String line) {
    page.append(line).append('\n');
  }

  /** Joins and escapes text for roff, including a leading period or apostrophe. */
  private static String text(String... parts) {
    String text = String.join(" ", parts).replace("\\", "\\e").replace("-", "\\-");
    return text.startsWith(".") || text.startsWith("'") ? "\\&" + text : text;
  }
}
