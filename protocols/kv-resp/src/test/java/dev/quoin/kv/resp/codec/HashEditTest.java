package dev.quoin.kv.resp.codec;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class HashEditTest {
  private final SplittableRandom random = new SplittableRandom(191);

  /** Has lengths of one, two and three bytes. */
  private Bytes text(int choices) {
    int choice = random.nextInt(choices);
    return utf8("x".repeat(choice == 7 ? 17_000 : choice * choice));
  }

  @Test
  void editStoresTheBytesOfTheEncodedMap() {
    Map<Bytes, Bytes> model = new LinkedHashMap<>();
    Bytes stored = null;
    for (int step = 0; step < 3_000; step++) {
      Map<Bytes, @Nullable Bytes> changes = new LinkedHashMap<>();
      boolean deletes = random.nextBoolean();
      for (int i = random.nextInt(4); i >= 0; i--) {
        changes.put(text(step % 500 < 250 ? 2 : 14), deletes ? null : text(14));
      }
      long found = changes.keySet().stream().filter(model::containsKey).count();
      changes.forEach((field, value) -> model.compute(field, (same, old) -> value));

      Hash.Edited edited = Hash.edit(stored, changes);
      stored = edited.value();

      assertThat(edited.found()).isEqualTo(found);
      assertThat(stored).isEqualTo(model.isEmpty() ? null : Hash.encode(model));
      assertThat(Hash.size(stored)).isEqualTo(model.size());
      Bytes field = text(14);
      assertThat(Hash.get(stored, field)).isEqualTo(model.get(field));
    }
  }

  @Test
  void truncatedOrRepeatedFieldIsRejected() {
    Bytes whole = Hash.encode(Map.of(utf8("f"), utf8("v".repeat(200))));
    int header = Hash.encode(Map.of()).length();
    for (int length = header + 1; length < whole.length(); length++) {
      Bytes cut = whole.slice(0, length);
      assertThatThrownBy(() -> Hash.size(cut)).isInstanceOf(CommandException.class);
    }
    Bytes twice = whole.concat(whole.slice(header, whole.length()));
    assertThatThrownBy(() -> Hash.check(twice)).isInstanceOf(CommandException.class);
  }
}
