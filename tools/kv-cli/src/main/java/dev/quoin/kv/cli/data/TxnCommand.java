package dev.quoin.kv.cli.data;

import dev.quoin.kv.Keyspace;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.TransactionResult;
import dev.quoin.kv.cli.command.ExitCodes;
import dev.quoin.kv.cli.command.OpenStore;
import dev.quoin.kv.cli.command.StoreCommand;
import dev.quoin.kv.cli.command.Terminal;
import dev.quoin.kv.cli.command.TextInput;
import dev.quoin.kv.cli.command.UsageException;
import dev.quoin.kv.listener.json.InvalidRequestException;
import dev.quoin.kv.listener.json.JsonText;
import dev.quoin.kv.listener.json.JsonTransaction;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import tools.jackson.core.JsonGenerator;

/** {@code kv txn FILE}: runs a transaction, using the JSON request and response of the HTTP API. */
@Command(
    name = "txn",
    description = {
      "Run an atomic transaction written in JSON.",
      "Example:",
      "{\"if\":[{\"key\":\"a\",\"absent\":true}],\"then\":[{\"put\":{\"key\":\"a\",\"value\":\"1\"}}],",
      " \"else\":[{\"get\":{\"key\":\"a\"}}]}",
      "Prints the result as JSON. Exits with 1 if an \"if\" condition is not met.",
      "It does so even if the else branch ran. Incrementing a non-integer also exits with"
          + " 1, but changes nothing and prints no JSON.",
      "Conditions and operations that name no keyspace use --keyspace."
    })
public final class TxnCommand extends StoreCommand {
  private static final Path STANDARD_INPUT = Path.of("-");

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "FILE",
      description = "File that contains the transaction. If - or omitted, reads standard input.")
  @Nullable Path file;

  private @Nullable JsonTransaction transaction;

  TxnCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  protected void check() throws IOException {
    boolean isPiped = file == null || file.equals(STANDARD_INPUT);
    if (isPiped && terminal().store() != null) {
      throw new UsageException(
          "cannot read a transaction from standard input inside 'kv shell'; specify a file");
    }
    if (file == null && Terminal.isInputTerminal()) {
      throw new UsageException(
          "missing transaction; use txn FILE, or pipe the transaction to standard input");
    }
    if (file != null && Files.isDirectory(file)) {
      throw new UsageException(file + " is a directory, not a file");
    }
    try (InputStream in = TextInput.utf8(isPiped ? terminal().in() : Files.newInputStream(file))) {
      transaction = JsonTransaction.read(in.readAllBytes(), keyspace, Long.MAX_VALUE);
    } catch (InvalidRequestException e) {
      throw new UsageException((isPiped ? "standard input" : file) + ": " + e.getMessage());
    }
  }

  @Override
  protected OpenStore open() {
    return store.open(terminal(), requiresExistingStore(), timeout());
  }

  @Override
  protected int run(OpenStore opened, Keyspace selected) throws IOException {
    JsonTransaction parsed = Objects.requireNonNull(transaction);
    TransactionResult result = opened.kv().transact(parsed.request());
    try (JsonGenerator json = JsonText.generator(terminal().out())) {
      json.writeStartObject();
      parsed.write(json, result);
      json.writeEndObject();
    }
    terminal().out().write('\n');
    return result.succeeded() ? 0 : ExitCodes.NOT_FOUND;
  }

  @Override
  protected boolean requiresExistingStore() {
    TransactionRequest request = Objects.requireNonNull(transaction).request();
    return Stream.concat(request.operations().stream(), request.alternative().stream())
        .allMatch(operation -> operation instanceof TransactionRequest.Get);
  }
}
