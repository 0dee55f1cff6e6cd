package dev.quoin.kv.listener.json;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.tck.Seeds;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JacksonException;

final class JsonInputTest {
  private static final String INVALID = "(invalid)";
  private static final List<String> PIECES =
      Stream.of(
              "a ä € 😀 \t \" / u 00 % %% %\" %/ %b %f %n %r %t %x %u %u0000 %u00E4 %u20ac %ud83d %ude00 %ud83d%ude00"
                  .split(" ", -1))
          .map(piece -> piece.replace('%', '\\'))
          .toList();

  @Test
  void stringsAreReadAsJacksonReadsThem() {
    Random random = new Random(Seeds.next("JSON strings"));
    int valid = 0;
    for (int round = 0; round < 20_000; round++) {
      StringBuilder json = new StringBuilder(random.nextBoolean() ? "" : "\uFEFF");
      json.append(random.nextBoolean() ? "{\"k\":\"" : " { \"k\" :\n \"");
      random.ints(random.nextInt(6), 0, PIECES.size()).forEach(i -> json.append(PIECES.get(i)));
      byte[] input = json.append(random.nextInt(10) == 0 ? "" : "\"}").toString().getBytes(UTF_8);

      String expected = read(input, false);
      assertThat(read(input, true)).as("%s", json).isEqualTo(expected);
      valid += expected.equals(INVALID) ? 0 : 1;
    }
    assertThat(valid).isBetween(2_000, 18_000);
  }

  @Test
  void utf16IsRejected() {
    try (JsonInput json = JsonText.parser("\"key\"".getBytes(UTF_16LE))) {
      json.nextToken();

      assertThatThrownBy(() -> json.utf8("key"))
          .isInstanceOf(JacksonException.class)
          .hasMessageContaining("not UTF-8");
    }
  }

  private static String read(byte[] input, boolean asBytes) {
    try (JsonInput json = JsonText.parser(input)) {
      json.nextToken();
      json.nextName();
      json.nextToken();
      if (!asBytes && !UTF_8.newEncoder().canEncode(json.getString())) {
        return INVALID;
      }
      Bytes value = asBytes ? json.utf8("k") : Bytes.utf8(json.getString());
      json.nextToken();
      return value.toString();
    } catch (JacksonException | InvalidRequestException e) {
      return INVALID;
    }
  }
}
