package dev.quoin.kv.cli.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import java.io.IOException;
import picocli.CommandLine.Option;

/** Base class of commands that take keys as arguments, as raw bytes or in the readable notation. */
public abstract class KeyCommand extends StoreCommand {
  private static final String HINT = "to pass a key as a table prints it, add --readable";

  @Option(
      names = "--readable",
      description =
          "Keys and prefixes are written as -w table prints them: as a tuple such as {shop}(\"orders\", 17), or as text with \\xHH escapes.")
  boolean readable;

  protected KeyCommand(Terminal terminal) {
    super(terminal);
  }

  /** Returns the key that an argument stands for. */
  protected final Bytes parseKey(Bytes argument) {
    return readable ? KeyParser.key(argument) : argument;
  }

  /** Returns the keys that a prefix argument selects. */
  protected final KeyRange parsePrefix(Bytes argument) {
    return readable ? KeyParser.prefix(argument) : KeyRange.prefix(argument);
  }

  protected final int notFound(Bytes key) {
    String where = keyspace.equals(Kv.DEFAULT_KEYSPACE) ? "" : " in keyspace " + keyspace;
    String hint = !readable && KeyParser.usesNotation(key) ? "; " + HINT : "";
    terminal()
        .err()
        .println(
            "kv: key " + (readable ? KeyFormatter.format(key) : key) + " not found" + where + hint);
    return ExitCodes.NOT_FOUND;
  }

  /** Points out a key that was probably meant as a tuple, and has been written as text. */
  protected final void explainLiteral(Bytes key) {
    if (!readable && KeyParser.usesNotation(key)) {
      terminal().err().println("kv: the key was written as plain text; " + HINT);
    }
  }

  /** Points out a prefix that has probably matched nothing because the option is missing. */
  protected final void explainNoMatch(RangeOptions keys) {
    if (keys.prefix != null) {
      explainNoMatch(keys.prefix);
    }
  }

  protected final void explainNoMatch(Bytes prefix) {
    if (!readable && KeyParser.usesNotation(prefix)) {
      terminal().err().println("kv: no key matches; " + HINT);
    }
  }

  @Override
  protected final ResultPrinter printer() throws IOException {
    return ResultPrinter.of(format, terminal().out(), readable, terminal().store() != null);
  }
}
