package dev.quoin.kv.cli.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Version;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.Test;

class EscapingPrintStreamTest {
  private final ByteArrayOutputStream shown = new ByteArrayOutputStream();
  private final EscapingPrintStream screen = new EscapingPrintStream(shown, true);

  @Test
  void printableTextIsNotEscaped() {
    String text = "Zürich\t☃ 😀 \u00a0\n";
    screen.print(text);
    assertThat(shown.toString(UTF_8)).isEqualTo(text);
  }

  @Test
  void controlCharactersArePrintedAsHexEscapes() {
    screen.print("a\u001b[31mb\rc\u0000\u007f");
    assertThat(shown.toString(UTF_8)).isEqualTo("a\\x1b[31mb\\x0dc\\x00\\x7f");
    shown.reset();
    // The 8-bit form of ESC [, first as a character and then as a raw byte.
    screen.print("\u009b");
    screen.write(0x9B);
    assertThat(shown.toString(ISO_8859_1)).isEqualTo("\\xc2\\x9b\\x9b");
  }

  @Test
  void colouredWarningEscapesControlSequencesInItsText() {
    Terminal terminal =
        new Terminal(InputStream.nullInputStream(), screen, screen, false, /* outHasColor= */ true);
    terminal.alarm("\u001b[0m!");
    assertThat(shown.toString(UTF_8)).isEqualTo("\u001b[31m\\x1b[0m!\u001b[0m");
  }

  @Test
  void valueEndsWithALineFeedOnlyOnATerminal() throws IOException {
    Entry entry = new Entry(Bytes.utf8("key"), Bytes.utf8("value"), new Version(1, 0));
    ResultPrinter.of(OutputFormat.SIMPLE, screen).value(entry);
    assertThat(shown.toString(UTF_8)).isEqualTo("value\n");

    shown.reset();
    ResultPrinter.of(OutputFormat.SIMPLE, new PrintStream(shown, true, UTF_8)).value(entry);
    assertThat(shown.toString(UTF_8)).isEqualTo("value");
  }

  @Test
  void entryCannotImitateAnotherRowOnATerminalAndStaysRawInAPipe() throws IOException {
    Entry entry = new Entry(Bytes.utf8("a\tb"), Bytes.utf8("1\nadmin\té\u202e"), new Version(1, 0));
    ResultPrinter.of(OutputFormat.SIMPLE, screen).entry(entry, false);
    assertThat(shown.toString(UTF_8)).isEqualTo("a\\x09b\t1\\x0aadmin\\x09é\\xe2\\x80\\xae\n");

    shown.reset();
    ResultPrinter.of(OutputFormat.SIMPLE, new PrintStream(shown, true, UTF_8)).entry(entry, false);
    assertThat(shown.toString(UTF_8)).isEqualTo("a\tb\t1\nadmin\té\u202e\n");
  }
}
