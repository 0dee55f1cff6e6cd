package dev.quoin.kv.cli;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.TransactionRequest;
import dev.quoin.kv.TransactionResult;
import dev.quoin.kv.netty.json.JsonRefusal;
import dev.quoin.kv.netty.json.JsonText;
import dev.quoin.kv.netty.json.JsonTransaction;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code kv txn FILE}: the same transaction, and the same answer, as over HTTP. */
@Command(
    name = "txn",
    description = {
      "Carries out a transaction, all of it or nothing:",
      "{\"if\":[{\"key\":\"a\",\"absent\":true}],\"then\":[{\"put\":{\"key\":\"a\",\"value\":\"1\"}}],"
          + "\"else\":[{\"get\":{\"key\":\"a\"}}]}.",
      "Prints what became of it as JSON; exit code 1 if what stands in \"if\" did not hold."
    },
    sortOptions = false)
final class TxnCommand extends StoreCommand {
  private static final Path STANDARD_INPUT = Path.of("-");

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "FILE",
      description = "The file; - is standard input, as is a pipe without it.")
  @Nullable Path file;

  private @Nullable JsonTransaction transaction;

  TxnCommand(Terminal terminal) {
    super(terminal);
  }

  @Override
  void check() throws IOException {
    boolean isPiped = file == null || file.equals(STANDARD_INPUT);
    if (isPiped && terminal().store() != null) {
      throw new UsageException("standard input has the commands of this shell (expected: a file)");
    }
    if (file == null && Terminal.isInputTyped()) {
      throw new UsageException("no file (expected: txn FILE, or the transaction in a pipe)");
    }
    if (file != null && Files.isDirectory(file)) {
      throw new UsageException(file + " is a directory (expected: a file with a transaction)");
    }
    try (InputStream in = TextInput.utf8(isPiped ? terminal().in() : Files.newInputStream(file))) {
      transaction = JsonTransaction.read(in.readAllBytes(), keyspace);
    } catch (JsonRefusal e) {
      throw new UsageException((isPiped ? "standard input" : file) + ": " + e.getMessage());
    }
  }

  @Override
  OpenStore open() {
    return store.open(terminal(), readsOnly(), timeout());
  }

  @Override
  int run(OpenStore opened, Keyspace selected) throws IOException {
    JsonTransaction asked = Objects.requireNonNull(transaction);
    TransactionResult result = opened.kv().transact(asked.request());
    try (JsonGenerator json = JsonText.generator(terminal().out())) {
      json.writeStartObject();
      asked.write(json, result);
      json.writeEndObject();
    }
    terminal().out().write('\n');
    return result.succeeded() ? 0 : Failures.NOT_FOUND;
  }

  @Override
  boolean readsOnly() {
    TransactionRequest request = Objects.requireNonNull(transaction).request();
    return Stream.concat(request.operations().stream(), request.alternative().stream())
        .allMatch(operation -> operation instanceof TransactionRequest.Get);
  }
}
