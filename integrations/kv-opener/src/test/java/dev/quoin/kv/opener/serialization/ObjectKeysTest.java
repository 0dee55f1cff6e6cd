package dev.quoin.kv.opener.serialization;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.Serializable;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Date;
import java.util.GregorianCalendar;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SimpleTimeZone;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ObjectKeysTest {
  private record Pair(Object first, Object second) {}

  @Test
  void equalJavaObjectsAreEncodedAsTheSameStoreKey() {
    String shared = "a".repeat(2);
    Map<Integer, String> oversized = new HashMap<>(1_000);
    oversized.putAll(Map.of(1, "a", 17, "b"));
    assertThat(ObjectKeys.of(new Pair(shared, shared)))
        .isEqualTo(ObjectKeys.of(new Pair(shared, "a".repeat(2))));
    assertThat(ObjectKeys.of(new Pair(List.of(1), Set.of(1, 2, 3))))
        .isEqualTo(
            ObjectKeys.of(
                new Pair(
                    new ArrayList<>(List.of(1)), new TreeSet<>(Set.of(1, 2, 3)).descendingSet())));
    assertThat(ObjectKeys.of(oversized)).isEqualTo(ObjectKeys.of(Map.of(17, "b", 1, "a")));
    assertThat(ObjectKeys.of(Set.of(new Pair(List.of(0), Set.of(1, 2)))))
        .isEqualTo(
            ObjectKeys.of(
                new HashSet<>(List.of(new Pair(Arrays.asList(0), new TreeSet<>(List.of(1, 2)))))));
  }

  @Test
  void calendarsAndTimeZonesHaveTheSameKeyExactlyIfTheyAreEqual() {
    TimeZone berlin = TimeZone.getTimeZone("Europe/Berlin");
    TimeZone shifted = TimeZone.getTimeZone("Europe/Berlin");
    shifted.setRawOffset(0);
    List<Object> keys =
        List.of(
            berlin,
            shifted,
            TimeZone.getTimeZone("Europe/Paris"),
            new SimpleTimeZone(berlin.getRawOffset(), berlin.getID()),
            calendar(_ -> {}),
            calendar(it -> it.set(Calendar.YEAR, 1970)),
            calendar(it -> it.add(Calendar.MILLISECOND, 1)),
            calendar(it -> it.setTimeZone(berlin)),
            calendar(it -> it.setLenient(false)),
            calendar(it -> it.setFirstDayOfWeek(Calendar.FRIDAY)),
            calendar(it -> it.setMinimalDaysInFirstWeek(7)),
            calendar(it -> it.setGregorianChange(Date.from(Instant.EPOCH))));

    for (Object first : keys) {
      for (Object second : keys) {
        assertThat(ObjectKeys.of(first).equals(ObjectKeys.of(second)))
            .as("%s and %s", first, second)
            .isEqualTo(first.equals(second) && second.equals(first));
      }
    }
  }

  private static Calendar calendar(Consumer<GregorianCalendar> change) {
    GregorianCalendar calendar = new GregorianCalendar(TimeZone.getTimeZone("UTC"), Locale.US);
    calendar.setTimeInMillis(0);
    change.accept(calendar);
    return calendar;
  }

  @Test
  void differentJavaObjectsAreEncodedAsDistinctStoreKeysOfBoundedLength() {
    List<Object> keys =
        List.of(
            "1",
            1,
            1L,
            (short) 1,
            "",
            "\uD800",
            "\uD801",
            "x".repeat(999),
            "x".repeat(1_000),
            "é".repeat(150),
            List.of("a,b"),
            List.of("a", "b"),
            Set.of("a", "b"),
            Map.of("a", "b"),
            Optional.of("a"),
            Optional.empty(),
            new Pair("a", null),
            new Pair(null, "a"));
    assertThat(keys.stream().map(ObjectKeys::of))
        .doesNotHaveDuplicates()
        .allMatch(key -> key.length() <= ObjectKeys.MAX_BYTES);
  }

  @Test
  void objectKeyEncodingIsStableBetweenReleases() {
    assertThat(Stream.of("a", 1, 2L, List.of("a", 1)).map(key -> ObjectKeys.of(key).toUtf8()))
        .containsExactly("sa", "i1", "l2", "#5gPV4hWWItejttwo_FVWZjfcuj_ct_uTNjimLzSq6Fw");
  }

  @Test
  void keyEncoderRejectsAPlainJavaLangObject() {
    assertThatThrownBy(() -> ObjectKeys.of(new Object()))
        .hasMessageContaining("cannot use the object as a key");
  }

  static class Base {
    String tenant = "a";
  }

  static final class Query extends Base implements Serializable {
    private static final long serialVersionUID = 1;
  }

  static final class Fields implements Serializable {
    private static final long serialVersionUID = 1;
    Object first;
    final Object second;

    Fields(Object first, Object second) {
      this.first = first;
      this.second = second;
    }
  }

  @Test
  void keyEncoderRejectsAnObjectThatInheritsFieldsFromANonSerializableClass() {
    assertThatThrownBy(() -> ObjectKeys.of(new Fields(1, new Query())))
        .hasMessageContaining("Base is not serializable");
  }

  @Test
  void keyEncodedFromAJavaObjectDependsOnFieldValuesNotOnObjectIdentity() {
    for (Supplier<Object> part :
        List.<Supplier<Object>>of(
            () -> java.time.LocalDate.of(2030, 1, 1),
            () -> new int[] {1},
            () -> Set.of(List.of(0), 1),
            () -> new Fields(TimeUnit.DAYS, "DAYS"))) {
      Object shared = part.get();
      assertThat(ObjectKeys.of(new Fields(shared, shared)))
          .isEqualTo(ObjectKeys.of(new Fields(shared, part.get())))
          .isNotEqualTo(ObjectKeys.of(new Fields(shared, null)));
    }
    assertThat(ObjectKeys.of(new Fields(Set.of(1, 2), Map.of(1, List.of(0)))))
        .isEqualTo(
            ObjectKeys.of(
                new Fields(
                    new TreeSet<>(Set.of(1, 2)), new TreeMap<>(Map.of(1, Arrays.asList(0))))));
    Fields cyclic = new Fields(null, 1);
    cyclic.first = new Fields(cyclic, 2);
    assertThat(ObjectKeys.of(cyclic)).isNotEqualTo(ObjectKeys.of(cyclic.first));
  }

  /** Like Hibernate's keys. Another {@code hashCode} stands for another process. */
  static final class Hashed implements Serializable {
    private static final long serialVersionUID = 1;
    final Object id;
    final int hashCode;
    final int contentHash;

    Hashed(Object id, int hashCode, int contentHash) {
      this.id = id;
      this.hashCode = hashCode;
      this.contentHash = contentHash;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Hashed that && id.equals(that.id) && contentHash == that.contentHash;
    }

    @Override
    public int hashCode() {
      return hashCode;
    }
  }

  @Test
  void aStoredHashCodeIsIgnoredOnlyIfItMayDifferBetweenProcesses() {
    for (Object id : List.of(TimeUnit.DAYS, new Object[] {"a", TimeUnit.DAYS}, String.class)) {
      assertThat(ObjectKeys.of(new Fields(new Hashed(id, 1, 7), null)))
          .isEqualTo(ObjectKeys.of(new Fields(new Hashed(id, 2, 7), null)))
          .isNotEqualTo(ObjectKeys.of(new Fields(new Hashed(id, 1, 8), null)))
          .isNotEqualTo(ObjectKeys.of(new Fields(new Hashed(TimeUnit.HOURS, 1, 7), null)));
    }
    assertThat(ObjectKeys.of(new Hashed("a", 1, 7)))
        .isNotEqualTo(ObjectKeys.of(new Hashed("a", 2, 7)));
  }

  static final class Document implements Serializable {
    private static final long serialVersionUID = 1;
    int contentHash;

    @Override
    public int hashCode() {
      return contentHash;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Document that && that.contentHash == contentHash;
    }
  }

  @Test
  void hashThatIdentifiesAKeyGivesItNoOtherForm() {
    Document document = new Document();
    document.contentHash = 5;
    assertThat(ObjectKeys.all(document)).hasSize(1);
  }
}
