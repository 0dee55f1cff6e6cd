package dev.quoin.kv.cli;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cli.CommandLineFixture.Answer;
import dev.quoin.kv.cli.command.LosslessText;
import dev.quoin.kv.cli.command.UsageException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Arguments keep their exact bytes as keys and values, and must be valid text elsewhere. */
class ProcessArgumentsTest {
  @TempDir Path directory;

  @Test
  void arbitraryBytesRoundTripThroughTheStringEncodingOfCliArguments() {
    SplittableRandom random = new SplittableRandom(3);
    for (int i = 0; i < 2000; i++) {
      byte[] bytes = new byte[random.nextInt(12)];
      random.nextBytes(bytes);
      assertThat(LosslessText.bytes(LosslessText.of(bytes))).isEqualTo(Bytes.copyOf(bytes));
    }
    assertThat(LosslessText.of("ü 😀".getBytes(UTF_8))).isEqualTo("ü 😀");
    assertThat(LosslessText.isText("ü 😀")).isTrue();
    assertThat(LosslessText.isText(LosslessText.of(new byte[] {'a', (byte) 0xFF}))).isFalse();
  }

  @Test
  void cliRecoversArgumentsThatTheLocaleCannotDecodeFromTheRawCommandLine() {
    byte[] commandLine = commandLine("java", "put", "ü", "v");
    assertThat(restored(US_ASCII, commandLine, "put", "ü", "v")).containsExactly("put", "ü", "v");
    byte[] malformed = {'a', 0, (byte) 0xFF, 0, (byte) 0xEF, (byte) 0xBF, (byte) 0xBD, 0};
    String[] words = ProcessArguments.restored(new String[] {"\uFFFD", "\uFFFD"}, malformed, UTF_8);
    assertThat(LosslessText.bytes(words[0]).toByteArray()).containsExactly(0xFF);
    assertThat(words[1]).isEqualTo("\uFFFD");
  }

  @Test
  void cliRejectsAnUndecodableArgumentWhenItsRawBytesAreUnavailable() {
    for (byte[] other : List.of(new byte[0], commandLine("java", "another", "program"))) {
      assertThatThrownBy(() -> restored(US_ASCII, other, "put", "ü"))
          .isInstanceOf(UsageException.class)
          .hasMessage(
              "argument 2 is not valid in the locale's encoding (US-ASCII); run the command with"
                  + " LC_ALL=C.UTF-8");
    }
  }

  @Test
  void cliOptionsThatTakeTextRejectInvalidUtf8() {
    String word = LosslessText.of(new byte[] {'a', (byte) 0xFF});
    CommandLineFixture kv = new CommandLineFixture();
    for (String option : List.of("--data", "--keyspace", "--endpoints", "--engine")) {
      Answer answer = kv.run("get", "k", option, word);
      assertThat(answer.code()).isEqualTo(2);
      assertThat(answer.err()).contains(option, "a\\xff");
    }
  }

  /** Uses child processes, because a JVM fixes its locale at startup. */
  @ParameterizedTest
  @ValueSource(strings = {"C", "C.UTF-8"})
  @Tag("integration")
  void nonAsciiKeyArgumentsKeepTheirBytesInAnyLocale(String locale) throws Exception {
    String data = directory.resolve("store").toString();
    run(locale, "put $'\\xc3\\xbc' one --data " + data);
    run(locale, "put $'\\xff' two --data " + data);
    run(locale, "put $'\\xfe' $'\\xfd' --data " + data);
    CommandLineFixture kv = new CommandLineFixture();
    assertThat(kv.run("scan", "--data", data).bytes())
        .isEqualTo(
            Bytes.utf8("ü\tone\n")
                .concat(Bytes.copyOf(new byte[] {(byte) 0xFE, '\t', (byte) 0xFD, '\n'}))
                .concat(Bytes.copyOf(new byte[] {(byte) 0xFF}))
                .concat(Bytes.utf8("\ttwo\n")));
  }

  private static void run(String locale, String words) throws IOException, InterruptedException {
    String java = String.join("' '", NodeProcess.command());
    ProcessBuilder builder = new ProcessBuilder("bash", "-c", "'" + java + "' " + words);
    builder.environment().putAll(Map.of("LC_ALL", locale));
    Process process = builder.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
  }

  private static String[] restored(Charset encoding, byte[] commandLine, String... words) {
    String[] decoded = new String[words.length];
    for (int i = 0; i < words.length; i++) {
      decoded[i] = new String(words[i].getBytes(UTF_8), encoding);
    }
    return ProcessArguments.restored(decoded, commandLine, encoding);
  }

  private static byte[] commandLine(String... words) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (String word : words) {
      bytes.writeBytes(word.getBytes(UTF_8));
      bytes.write(0);
    }
    return bytes.toByteArray();
  }
}
