package dev.quoin.kv.cli.shell;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Scan;
import dev.quoin.kv.ScanIterator;
import dev.quoin.kv.cli.command.Definitions;
import dev.quoin.kv.cli.command.UsageException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jline.reader.Candidate;
import org.jline.reader.Completer;
import org.jline.reader.LineReader;
import org.jline.reader.ParsedLine;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Completes commands, options, keyspaces and keys in the interactive shell. */
final class ShellCompleter implements Completer {
  /** The maximum number of keys to suggest. */
  private static final int MAX_KEYS = 50;

  /** Kept short, because the prompt is blocked while keys are fetched. */
  private static final Duration TIMEOUT = Duration.ofMillis(500);

  private final CommandSpec commands;
  private final Supplier<Kv> store;

  ShellCompleter(CommandSpec commands, Supplier<Kv> store) {
    this.commands = commands;
    this.store = store;
  }

  @Override
  public void complete(LineReader reader, ParsedLine line, List<Candidate> candidates) {
    String word = line.word().substring(0, line.wordCursor());
    try {
      if (line.wordIndex() > 0 && line.words().get(line.wordIndex() - 1).equals("--keyspace")) {
        Definitions.knownKeyspaces(store.get())
            .forEach(name -> candidates.add(new Candidate(name)));
      } else if (line.wordIndex() == 1 && !word.startsWith("-") && takesKey(line.words().get(0))) {
        keys(line.words(), word).forEach(key -> candidates.add(new Candidate(key)));
      } else {
        addWords(line, candidates);
      }
    } catch (KvException | UsageException e) {
      // Suggest nothing. Running the command will report the error.
    }
  }

  private boolean takesKey(String commandName) {
    CommandLine command = commands.subcommands().get(commandName);
    return command != null
        && command.getCommandSpec().positionalParameters().stream()
            .anyMatch(parameter -> parameter.paramLabel().equals("KEY"));
  }

  private List<String> keys(List<String> words, String prefix) {
    int option = words.indexOf("--keyspace");
    String name =
        option >= 0 && option + 1 < words.size() ? words.get(option + 1) : Kv.DEFAULT_KEYSPACE;
    Keyspace keyspace = store.get().keyspace(name).withTimeout(TIMEOUT);
    List<String> keys = new ArrayList<>();
    new ScanIterator(keyspace, Scan.prefix(Bytes.utf8(prefix)).keysOnly().limit(MAX_KEYS))
        .forEachRemaining(entry -> keys.add(entry.key().toUtf8()));
    return keys;
  }

  private void addWords(ParsedLine line, List<Candidate> candidates) {
    List<CharSequence> suffixes = new ArrayList<>();
    AutoComplete.complete(
        commands,
        line.words().toArray(String[]::new),
        line.wordIndex(),
        line.wordCursor(),
        line.cursor(),
        suffixes);
    String prefix = line.word().substring(0, line.wordCursor());
    for (CharSequence end : suffixes) {
      candidates.add(new Candidate(prefix + end));
    }
  }
}
