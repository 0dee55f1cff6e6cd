package dev.quoin.kv.cli.data;

import dev.quoin.kv.Acknowledgement;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.Version;
import dev.quoin.kv.cli.command.KeyCommand;
import dev.quoin.kv.cli.command.OpenStore;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.command.UsageException;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "put", description = "Set the value of a key.")
public final class PutCommand extends KeyCommand {
  @Parameters(index = "0", paramLabel = "KEY", description = "Key to write.")
  Bytes key = Bytes.EMPTY;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "VALUE",
      description =
          "Value to write. If omitted, piped or redirected standard input is stored as it is,"
              + " including a final line feed.")
  @Nullable Bytes value;

  @Option(
      names = "--if-absent",
      description = "Write only if the key does not exist; otherwise exit with 1.")
  boolean ifAbsent;

  @Option(
      names = "--ttl",
      paramLabel = "TIME",
      converter = ExpiryConverter.class,
      description = "Time to live, such as 500ms, 90s, 5m, 12h or 7d (default: no expiry).")
  Expiry expiry = Expiry.NEVER;

  @Option(
      names = "--ack",
      paramLabel = "MODE",
      description = {
        "When to acknowledge the write in an eventual pool: fast (after one replica has it; the"
            + " default) or strong (after a majority has it)."
      })
  @Nullable Acknowledgement acknowledgement;

  private boolean isInputEmpty;

  PutCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  protected void check() throws IOException {
    key = parseKey(key);
    if (value == null) {
      if (terminal().store() != null || Terminal.isInputTerminal()) {
        throw new UsageException(
            "missing value; use put KEY VALUE, or pipe the value to standard input");
      }
      value = Bytes.copyOf(terminal().in().readAllBytes());
      isInputEmpty = value.isEmpty();
    }
  }

  @Override
  protected int run(OpenStore opened, Keyspace keyspace) throws IOException {
    // An unset variable in a script, or a failed command before the pipe, also leaves no input.
    if (isInputEmpty && keyspace.get(key).filter(old -> !old.value().isEmpty()).isPresent()) {
      throw new UsageException(
          "missing value: standard input is empty, and the key has a value; to erase it, use put KEY ''");
    }
    PutOptions options = ifAbsent ? PutOptions.ifAbsent() : PutOptions.ALWAYS;
    options = acknowledgement == null ? options : options.acknowledged(acknowledgement);
    Version version = keyspace.put(key, Objects.requireNonNull(value), options.expires(expiry));
    printer().result("OK", Map.of("version", version));
    explainLiteral(key);
    return 0;
  }

  @Override
  protected boolean requiresExistingStore() {
    return false;
  }
}
