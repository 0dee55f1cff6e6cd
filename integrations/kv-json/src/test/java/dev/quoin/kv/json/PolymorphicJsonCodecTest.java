package dev.quoin.kv.json;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonManagedReference;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.KvException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PolymorphicJsonCodecTest {
  private static final AtomicBoolean HAS_GADGET_RUN = new AtomicBoolean();

  sealed interface Payment {}

  record Card(String number) implements Payment {
    public boolean isValid() {
      return true;
    }
  }

  enum Size {
    SMALL,
    LARGE {}
  }

  record Order(
      long id,
      Payment payment,
      List<Long> items,
      Map<Size, List<Card>> cards,
      Set<Size> sizes,
      EnumSet<Size> exact,
      Optional<Long> discount,
      BigDecimal total) {}

  record Box<T>(T content) {}

  record Boxes(Box<Long> number, Box<Map<Long, Long>> map) {}

  record OfferA(String item, long price) {}

  record OfferB(String item, long cents) {}

  record Annotated(@JsonTypeInfo(use = JsonTypeInfo.Id.CLASS) Object any) {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
  @JsonSubTypes(@JsonSubTypes.Type(value = CashA.class, name = "cash"))
  interface Tender {}

  record CashA(long cents) implements Tender {}

  record CashB(long amount, String currency) implements Tender {}

  record Sale(Tender tender) {}

  record LabelA(@JsonProperty("a") String text) {}

  record LabelB(@JsonProperty("b") String text) {}

  record Dated(@JsonFormat(pattern = "yyyy") Date time) {}

  record Account(@JsonProperty(access = JsonProperty.Access.READ_ONLY) Long id) {}

  record Login(String name, @JsonIgnore String hash) {}

  record Row(Map<String, Integer> columns) {}

  record Tags(Set<Integer> numbers) {
    Tags {
      numbers = Set.copyOf(numbers);
    }
  }

  record Typed(Class<?> type, Map<Class<?>, Integer> counts) {}

  static final class Page extends ArrayList<String> {
    private static final long serialVersionUID = 1;
    long total;
  }

  static final class Parent {
    @JsonManagedReference final Set<Child> children = new HashSet<>();
    transient int scratch;
  }

  static final class Child {
    @JsonBackReference Parent parent;
    int number;
  }

  static class Named {
    private String name = "";

    void rename(String other) {
      name = other;
    }

    String name() {
      return name;
    }
  }

  static final class Customer extends Named {
    final List<String> tags = new ArrayList<>(List.of("default"));
  }

  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  record Shelf(List<Card> cards) {}

  record Secret(@JsonProperty(access = JsonProperty.Access.WRITE_ONLY) String password) {}

  @JsonIncludeProperties("name")
  record Visible(String name, String password) {}

  static final class State {
    static final State ON = new State(1, "on");
    final int code;
    final String name;

    private State(int code, String name) {
      this.code = code;
      this.name = name;
    }
  }

  static final class Immutable {
    final String name;
    final List<Card> cards;

    Immutable(String name, List<Card> cards) {
      this.name = name;
      this.cards = cards;
    }
  }

  static final class Derived {
    final String text;
    final transient int length;

    Derived(String text) {
      this.text = text;
      this.length = text.length();
    }
  }

  static final class Created {
    final String text;
    final int times;
    final transient String repeated;

    @JsonCreator
    Created(String text, int times) {
      this.text = text;
      this.times = times;
      this.repeated = text.repeat(times);
    }
  }

  static final class Gadget {
    static {
      HAS_GADGET_RUN.set(true);
    }
  }

  private final Codec<Object> codec =
      PolymorphicJsonCodec.of(
          getClass().getClassLoader(),
          type -> type.getName().startsWith(getClass().getName()) && type != Gadget.class,
          "the.setting");

  @Test
  void valuesComeBackWithTheirTypes() {
    Card card = new Card("1");
    for (Object value :
        List.of(
            "text",
            1,
            1L,
            1.5f,
            'c',
            new byte[] {1},
            new long[] {1},
            new Card[] {card},
            Size.LARGE,
            card,
            List.of(),
            List.of(card, 1L, (short) 1, Double.NaN, Optional.of(card), Optional.empty()),
            Arrays.asList(null, DayOfWeek.MONDAY, Locale.GERMANY, Date.from(Instant.EPOCH)),
            new ArrayList<>(List.of(1, 2, 3)).subList(1, 2),
            Set.of(new UUID(1, 2)),
            Map.of(1L, card),
            Map.of("@class", 1L),
            Map.of(LocalDate.of(2030, 1, 1), Map.of(Size.LARGE, Duration.ofDays(1))),
            ZonedDateTime.parse("2030-01-01T00:00+01:00[Europe/Paris]"),
            ZoneId.of("Europe/Paris"),
            new Box<>(Map.of(1, 2L)),
            new Boxes(new Box<>(1L), new Box<>(Map.of(1L, 2L))),
            new Annotated(card),
            new Tags(Set.of(0, 16, 32, 48, 64, 80, 96, 112)),
            new Sale(new CashA(1)),
            new Dated(Date.from(Instant.ofEpochMilli(1234))),
            new Dated(new Timestamp(1234)),
            new Typed(Card.class, Map.of()),
            Map.of(card, 5),
            List.of(Optional.of(new Account(7L))),
            new Dated(Timestamp.from(Instant.ofEpochSecond(1, 1))),
            List.of(OptionalInt.of(1), OptionalLong.empty(), OptionalDouble.of(0.5)),
            new Shelf(List.of()),
            new Row(Collections.unmodifiableMap(new HashMap<>(Map.of("a", 1, "A", 2, "b", 3)))),
            new Order(
                1,
                card,
                List.of(1L),
                Map.of(Size.SMALL, List.of(card)),
                EnumSet.of(Size.LARGE),
                EnumSet.of(Size.SMALL),
                Optional.of(5L),
                new BigDecimal("1.50")))) {
      Bytes json = codec.encode(value);
      assertThat(codec.decode(json)).as(json.toUtf8()).isEqualTo(value);
    }
  }

  @Test
  void aClassWithoutAccessorsKeepsItsOwnAndItsInheritedFields() {
    Customer customer = new Customer();
    customer.rename("Alice");
    customer.tags.add("new");
    Customer copy = (Customer) codec.decode(codec.encode(customer));
    assertThat(copy.name()).isEqualTo("Alice");
    assertThat(copy.tags).containsExactly("default", "new");
  }

  @Test
  void aCycleThroughAHashSetOfObjectsWithoutEqualsComesBack() {
    Parent parent = new Parent();
    parent.scratch = 1;
    for (int i = 0; i < 50; i++) {
      Child child = new Child();
      child.parent = parent;
      child.number = i;
      parent.children.add(child);
    }
    Parent copy = (Parent) codec.decode(codec.encode(parent));
    assertThat(copy.children).hasSize(50).allMatch(child -> copy.equals(child.parent));
    assertThat(copy.scratch).isZero();
  }

  @Test
  void aValueWhoseClassHasOtherFieldsNowIsRejected() {
    Map.of(
            "Offer", List.of(new OfferA("lamp", 1)),
            "Cash", new Sale(new CashA(1)),
            "Label", new LabelA("text"))
        .forEach((name, value) -> {
          String json = codec.encode(value).toUtf8().replace(name + "A", name + "B");
          assertThatThrownBy(() -> codec.decode(utf8(json)), json)
              .isInstanceOf(KvException.class)
              .hasMessageContaining("have changed");
        });
  }

  @Test
  @SuppressWarnings("IdentityHashMapUsage") // The field must hide the map's class.
  void aValueThatWouldComeBackDifferentIsNotWritten() {
    Page page = new Page();
    page.total = 420;
    Map<String, Integer> anyCase = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    anyCase.put("NAME", 1);
    for (Object value :
        List.of(
            Map.of(1, "a", "b", "c"),
            page,
            new Secret("secret"),
            new Derived("text"),
            new Visible("ann", "secret"),
            List.of(State.ON),
            new Row(Collections.unmodifiableMap(anyCase)),
            new Row(new IdentityHashMap<>()),
            new TreeSet<String>(Comparator.reverseOrder()),
            EnumSet.of(Size.SMALL),
            new AtomicBoolean())) {
      assertThatThrownBy(() -> codec.encode(value), "%s", value).isInstanceOf(KvException.class);
    }
    assertThatThrownBy(() -> codec.encode(new Login("alice", "secret")))
        .hasMessageContaining("Login.hash")
        .hasMessageNotContaining("secret");
  }

  @Test
  void anUntrustedCollectionIsNotReplacedByACommonOne() {
    Codec<Object> withoutPage =
        PolymorphicJsonCodec.of(getClass().getClassLoader(), Order.class::equals, "the.setting");
    @SuppressWarnings("unchecked") // The list is empty.
    List<Long> items = (List<Long>) (List<?>) new Page();
    assertThatThrownBy(
            () -> withoutPage.encode(new Order(1, null, items, null, null, null, null, null)))
        .hasMessageContaining("Page is not trusted");
  }

  @Test
  void anUntrustedClassIsRejectedBeforeItsCodeRuns(@TempDir Path directory) {
    String gadget = Gadget.class.getName();
    Path file = directory.resolve("file");
    String annotated = codec.encode(new Annotated(new Card("1"))).toUtf8();
    String typed = codec.encode(new Typed(Card.class, new HashMap<>())).toUtf8();
    for (String json :
        List.of(
            "{\"@class\":\"%s\"}".formatted(gadget),
            "[\"[L%s;\",[{}]]".formatted(gadget),
            "{\"@class\":\"java.util.HashMap %s\",\"a\":1}".formatted(gadget),
            "[\"java.util.Formatter\",\"%s\"]".formatted(file),
            typed.replace(Card.class.getName(), gadget),
            typed.replace("HashMap\"", "HashMap\",\"%s\":1".formatted(gadget)),
            annotated.replace(Card.class.getName(), gadget),
            annotated.replace(Card.class.getName(), "java.util.ArrayList<" + gadget + ">"))) {
      assertThatThrownBy(() -> codec.decode(utf8(json)), json).isInstanceOf(KvException.class);
      assertThat(HAS_GADGET_RUN).as(json).isFalse();
    }
    assertThat(file).doesNotExist();
  }

  @Test
  void classesWithOnlyAFullConstructorComeBack() {
    for (Object value : List.of(new Immutable("a", List.of(new Card("1"))), new Created("a", 3))) {
      assertThat(codec.decode(codec.encode(value))).usingRecursiveComparison().isEqualTo(value);
    }
  }

  @Test
  void plainFormRejectsAnUntrustedClassToo() {
    String json = "{\"@plain\":{\"@class\":\"%s#0\"}}".formatted(Gadget.class.getName());
    assertThatThrownBy(() -> codec.decode(utf8(json))).hasMessageContaining("not trusted");
    assertThat(HAS_GADGET_RUN).isFalse();
  }
}
