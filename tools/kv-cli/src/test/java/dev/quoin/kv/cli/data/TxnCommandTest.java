package dev.quoin.kv.cli.data;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.CommandLineFixture.Answer;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code kv txn}, which reads a transaction from a file or a pipe. */
class TxnCommandTest {
  private static final String CREATE_IF_ABSENT =
      """
      {"if":[{"key":"é","absent":true}],
       "then":[{"put":{"key":"é","value":"1"}},{"increment":{"key":"é","delta":4}}],
       "else":[{"get":{"key":"é"}},{"get":{"key":"none"}}]}
      """;

  @TempDir Path directory;

  private final CommandLineFixture kv = new CommandLineFixture();

  private Answer run(Object... words) {
    return kv.run(words, "--data", directory.resolve("store"));
  }

  private Path file(String text, Charset charset) throws IOException {
    return Files.write(directory.resolve("txn.json"), text.getBytes(charset));
  }

  @Test
  void txnCommandRunsTheElseBranchAndExitsWith1WhenItsConditionIsFalse() throws IOException {
    Path file = file(CREATE_IF_ABSENT, UTF_8);
    Answer first = run("txn", file);
    assertThat(first.out())
        .isEqualTo(
            "{\"succeeded\":true,\"results\":[{\"key\":\"é\"},{\"key\":\"é\",\"number\":5}]}\n");
    assertThat(first.code()).isZero();
    Answer second = run("txn", file);
    assertThat(second.out())
        .startsWith(
            "{\"succeeded\":false,\"results\":[{\"key\":\"é\",\"value\":\"5\",\"version\":\"")
        .endsWith("\"},null]}\n");
    assertThat(second.code()).isEqualTo(1);
    assertThat(second.err()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void transactionFileMayHaveBomCrlfAndUtf16(String charset) throws IOException {
    Path file = file('\uFEFF' + CREATE_IF_ABSENT.replace("\n", "\r\n"), Charset.forName(charset));
    assertThat(run("txn", file).code()).isZero();
    assertThat(run("get", "é").out()).isEqualTo("5");
  }

  @Test
  void transactionIsReadFromStandardInput() {
    kv.withInput(CREATE_IF_ABSENT);
    assertThat(run("txn").code()).isZero();
    kv.withInput(CREATE_IF_ABSENT);
    assertThat(run("txn", "-").code()).isEqualTo(1);
  }

  @Test
  void txnCommandAppliesOperationsToTheKeyspaceGivenOnTheCommandLine() throws IOException {
    run("txn", file(CREATE_IF_ABSENT, UTF_8), "--keyspace", "other");
    assertThat(run("get", "é").code()).isEqualTo(1);
    assertThat(run("get", "é", "--keyspace", "other").out()).isEqualTo("5");
  }

  @Test
  void invalidTransactionFileIsReportedAndCreatesNoStore() throws IOException {
    Answer refused = run("txn", file("{\"then\":[{\"drop\":{}}]}", UTF_8));
    assertThat(refused.code()).isEqualTo(2);
    assertThat(refused.err())
        .isEqualTo(
            "kv: %s: unknown operation \"drop\" (expected: get, put, delete or increment)\n"
                .formatted(directory.resolve("txn.json")));
    assertThat(run("txn", file("caf\u00e9", ISO_8859_1)).err()).contains("not valid UTF-8");
    assertThat(run("txn", directory).code()).isEqualTo(2);
    assertThat(run("txn", directory.resolve("none")).code()).isNotZero();
    assertThat(run("txn", file("{\"then\":[{\"get\":{\"key\":\"a\"}}]}", UTF_8)).err())
        .startsWith("kv: no store at ");
    assertThat(directory.resolve("store")).doesNotExist();
  }
}
