package dev.quoin.kv.json;

import static com.fasterxml.jackson.annotation.JsonFormat.Feature.WRITE_DATE_TIMESTAMPS_AS_NANOSECONDS;
import static com.fasterxml.jackson.annotation.JsonFormat.Shape.ARRAY;
import static com.fasterxml.jackson.annotation.JsonFormat.Shape.NUMBER;
import static com.fasterxml.jackson.annotation.JsonFormat.Shape.NUMBER_INT;
import static com.fasterxml.jackson.annotation.JsonProperty.Access.READ_ONLY;
import static com.fasterxml.jackson.annotation.JsonProperty.Access.WRITE_ONLY;
import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.json.JsonMapper;

/** What a mapper writes is read back as it was, or else refused. */
@SuppressWarnings("UnusedVariable") // Some fields exist to be lost.
class ReadBackTest {
  /** The second has Jackson's defaults, as Spring Boot's mapper has. */
  static final List<ObjectMapper> MAPPERS =
      List.of(JsonCodec.mapperBuilder().build(), JsonMapper.builder().build());

  private static final Instant TIME = Instant.parse("2026-03-04T05:06:07.123Z");

  record Sku(String code) {}

  record Cart(Map<Sku, Integer> items, boolean paid) {}

  record Basket(List<Cart> carts) {
    public long getAge() {
      return System.nanoTime();
    }
  }

  record Isbn(@JsonValue String code) {}

  record Shelf(Map<Isbn, Integer> books) {}

  record Tagged(String name) {
    Tagged {
      name = name.isEmpty() ? name : "#" + name;
    }
  }

  static class User {
    public String name = "ann";
    private @Nullable String hash;

    public void setHash(String hash) {
      this.hash = hash;
    }
  }

  static class Login {
    public final String name;
    private final @Nullable String hash;

    @JsonCreator
    Login(@JsonProperty("name") String name, @JsonProperty("hash") @Nullable String hash) {
      this.name = name;
      this.hash = hash;
    }
  }

  record Team(Set<User> users) {}

  /** Each setter lacks a getter on purpose. */
  static class Account {
    public String email = "";
    private transient @Nullable Object service;
    @JsonIgnore private @Nullable Object mailer;
    private @Nullable String password;
    private @Nullable String pin;
    private int retries = 3;

    public void setService(Object service) {
      this.service = service;
    }

    public void setMailer(Object mailer) {
      this.mailer = mailer;
    }

    @JsonProperty(access = WRITE_ONLY)
    public void setPassword(String password) {
      this.password = password;
    }

    @JsonIgnore
    public @Nullable String getPin() {
      return pin;
    }

    @JsonProperty
    public void setPin(String pin) {
      this.pin = pin;
    }

    public void setRetries(int retries) {
      this.retries = retries;
    }

    public void setMail(String formerName) {
      email = formerName;
    }
  }

  static class Profile {
    public Set<String> tags = new LinkedHashSet<>(List.of("z", "a", "m"));
    private String name = " Ann ";
    private long touchedNanos;
    private @Nullable String label;

    public String getName() {
      return name;
    }

    public void setName(String name) {
      this.name = name.strip().toLowerCase(Locale.ROOT);
    }

    public long getTouchedNanos() {
      return touchedNanos;
    }

    public void setTouchedNanos(long unused) {
      touchedNanos = System.nanoTime();
    }

    public long getAgeNanos() {
      return System.nanoTime() - touchedNanos;
    }

    public String getLabel() {
      if (label == null) {
        label = "<" + name + ">";
      }
      return label;
    }
  }

  @JsonDeserialize(builder = Parcel.Builder.class)
  static final class Parcel {
    private final String label;

    private Parcel(String label) {
      this.label = label;
    }

    public String getLabel() {
      return label;
    }

    static final class Builder {
      private String label = "";

      public Builder withLabel(String value) {
        label = value.strip();
        return this;
      }

      public Parcel build() {
        return new Parcel(label);
      }
    }
  }

  record Order(String state, @JsonProperty(access = READ_ONLY) long cents) {
    @JsonProperty(access = READ_ONLY)
    public List<String> getStates() {
      return List.of(state);
    }
  }

  @JsonIgnoreProperties(
      value = {"created", "names"},
      allowGetters = true)
  static class Invoice {
    @JsonProperty(access = READ_ONLY)
    public long cents;

    public String created = "";
    private long id;

    @JsonProperty(value = "number", access = READ_ONLY)
    public long getId() {
      return id;
    }

    public List<String> getNames() {
      return List.of(created);
    }
  }

  interface Authority {
    String getRole();
  }

  static class Principal {
    public String name = "ann";

    @JsonProperty(access = READ_ONLY)
    public @Nullable Authority authority;
  }

  static class Member extends Principal {
    public String getRole() {
      return "admin";
    }

    public void setRole(String role) {
      authority = () -> role;
    }
  }

  static class Bill {
    @JsonProperty(access = READ_ONLY)
    public long total;

    private List<Long> prices = List.of();

    public List<Long> getPrices() {
      return prices;
    }

    public void setPrices(List<Long> prices) {
      this.prices = prices;
      prices.forEach(price -> total += price);
    }

    public long getAgeNanos() {
      return System.nanoTime();
    }
  }

  static class Person {
    public String first = "Mary Ann";
    public String last = "Lee";

    @JsonProperty(access = READ_ONLY)
    public String getName() {
      return first + " " + last;
    }

    public void setName(String name) {
      first = name.substring(0, name.indexOf(' '));
      last = name.substring(name.indexOf(' ') + 1);
    }
  }

  static class Ticket {
    @JsonProperty(access = READ_ONLY)
    public List<String> history = new ArrayList<>();

    public void setState(String state) {
      history.add(state);
    }

    public String getState() {
      return history.getLast();
    }
  }

  record Ledger(List<Order> orders) {}

  @ParameterizedTest
  @FieldSource("MAPPERS")
  void readOnlyPropertyThatTheClassDerivesIsNotSet(ObjectMapper mapper) {
    Codec<Bill> bills = JsonCodec.of(Bill.class, mapper);
    Bill bill = new Bill();
    bill.setPrices(List.of(4L, 6L));
    assertThat(bills.decode(bills.encode(bill)).total).isEqualTo(10);
    Bytes totalFirst = utf8("{\"total\":10,\"prices\":[4,6]}");
    assertThat(bills.decode(bills.rewrite(totalFirst, same -> same)).total).isEqualTo(10);

    Bytes historyFirst = utf8("{\"history\":[\"new\"],\"state\":\"new\"}");
    assertThat(JsonCodec.of(Ticket.class, mapper).decode(historyFirst).history)
        .containsExactly("new");

    Codec<Person> people = JsonCodec.of(Person.class, mapper);
    Bytes nameLast = utf8("{\"first\":\"Mary Ann\",\"last\":\"Lee\",\"name\":\"Mary Ann Lee\"}");
    assertThat(people.decode(nameLast).first).isEqualTo("Mary Ann");
    assertThat(people.decode(people.encode(new Person())).first).isEqualTo("Mary Ann");
  }

  @Test
  void readOnlyPropertyIsReadBesideAnUnknownOne() {
    Bytes stored = utf8("{\"orders\":[{\"state\":\"open\",\"cents\":5,\"added\":1}]}");
    assertThat(JsonCodec.of(Ledger.class).decode(stored).orders())
        .containsExactly(new Order("open", 5));
  }

  record Times(
      @JsonFormat(shape = NUMBER_INT) Instant instant,
      @JsonFormat(shape = NUMBER_INT) List<Instant> list,
      @JsonFormat(shape = NUMBER_INT) Optional<Instant> maybe,
      @JsonFormat(shape = NUMBER_INT) OffsetDateTime offset,
      @JsonFormat(shape = NUMBER_INT) ZonedDateTime zoned,
      @JsonFormat(shape = NUMBER_INT) LocalDateTime local,
      @JsonFormat(shape = NUMBER_INT) LocalTime time,
      @JsonFormat(shape = NUMBER_INT) Duration duration,
      @JsonFormat(shape = NUMBER, without = WRITE_DATE_TIMESTAMPS_AS_NANOSECONDS) Instant millis,
      @JsonFormat(shape = NUMBER, without = WRITE_DATE_TIMESTAMPS_AS_NANOSECONDS)
          OffsetDateTime offsetMillis,
      @JsonFormat(shape = ARRAY, without = WRITE_DATE_TIMESTAMPS_AS_NANOSECONDS)
          LocalDateTime localMillis,
      @JsonFormat(shape = ARRAY, without = WRITE_DATE_TIMESTAMPS_AS_NANOSECONDS)
          OffsetTime timeMillis,
      @JsonFormat(shape = NUMBER, without = WRITE_DATE_TIMESTAMPS_AS_NANOSECONDS)
          Duration durationMillis) {}

  static class Delivery {
    private final List<String> items = new ArrayList<>();
    public String state = "";

    public List<String> getItems() {
      return items;
    }
  }

  static class Route {
    private final Set<String> visited = new LinkedHashSet<>();
    public String name = "";

    public Set<String> getStops() {
      return visited;
    }
  }

  private static <T> Codec<T> codecOf(T value, ObjectMapper mapper) {
    @SuppressWarnings("unchecked") // The value has that class.
    Class<T> type = (Class<T>) value.getClass();
    return JsonCodec.of(type, mapper);
  }

  private static void assertRefused(Object value, String property) {
    for (ObjectMapper mapper : MAPPERS) {
      assertThatThrownBy(() -> codecOf(value, mapper).encode(value))
          .hasMessageContaining(property)
          .isInstanceOfSatisfying(
              KvException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT));
    }
  }

  private static User user(String hash) {
    User user = new User();
    user.setHash(hash);
    return user;
  }

  @Test
  void propertyThatChangesInEachRoundTripIsRefused() {
    Cart cart = new Cart(Map.of(new Sku("tv"), 2), false);
    assertRefused(cart, "/items/");
    assertRefused(new Basket(List.of(cart)), "/carts");

    Codec<Tagged> plain = JsonCodec.of(Tagged.class);
    var _ = plain.encode(new Tagged(""));
    assertThatThrownBy(() -> plain.encode(new Tagged("a"))).hasMessageContaining("/name");
  }

  @Test
  void garbledValueCanBeReadAndReplaced() {
    Codec<Cart> codec = JsonCodec.of(Cart.class);
    Bytes stored = utf8("{\"items\":{\"Sku[code=tv]\":2},\"paid\":false}");

    assertThat(codec.decode(stored).items()).containsValue(2);
    assertThat(codec.rewrite(stored, _ -> new Cart(Map.of(), true)).toUtf8())
        .isEqualTo("{\"items\":{},\"paid\":true}");
    assertThatThrownBy(() -> codec.rewrite(stored, cart -> new Cart(cart.items(), true)))
        .hasMessageContaining("@JsonValue");
  }

  @Test
  void fieldThatJacksonCanOnlySetIsRefusedOnceItHasAValue() {
    assertRefused(user("5e88"), "the field hash");
    assertRefused(new Login("ann", "5e88"), "the field hash");
    assertRefused(new Team(Set.of(new User(), user("5e88"))), "the field hash");
  }

  static List<Object> ordinary() {
    Account account = new Account();
    account.setService("a service");
    account.setMailer("a mailer");
    account.setPassword("secret");
    account.setPin("1234");
    account.setMail("ann@example.org");
    Member member = new Member();
    member.setRole("admin");
    return List.of(
        account,
        member,
        new User(),
        new Profile(),
        new Parcel(" fragile "),
        new Cart(Map.of(), false),
        new Shelf(Map.of(new Isbn("0-14"), 1)));
  }

  @ParameterizedTest
  @MethodSource("ordinary")
  void ordinaryValueIsStoredAsItsMapperWritesIt(Object value) {
    for (ObjectMapper mapper : MAPPERS) {
      String age = "\"ageNanos\":-?\\d+";
      assertThat(codecOf(value, mapper).encode(value).toUtf8().replaceAll(age, ""))
          .isEqualTo(mapper.writeValueAsString(value).replaceAll(age, ""));
    }
  }

  @ParameterizedTest
  @FieldSource("MAPPERS")
  void readOnlyPropertyIsReadAndSurvivesAnUpdate(ObjectMapper lenient) {
    ObjectMapper mapper =
        lenient.rebuild().enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES).build();
    Codec<Order> orders = JsonCodec.of(Order.class, mapper);
    Bytes stored = orders.encode(new Order("open", 1250));
    assertThat(stored.toUtf8()).isEqualTo(mapper.writeValueAsString(new Order("open", 1250)));
    assertThat(orders.decode(orders.rewrite(stored, order -> new Order("paid", order.cents()))))
        .isEqualTo(new Order("paid", 1250));

    Invoice invoice = new Invoice();
    invoice.cents = 1250;
    invoice.created = "today";
    invoice.id = 7;
    Codec<Invoice> invoices = JsonCodec.of(Invoice.class, mapper);
    Bytes json = invoices.encode(invoice);
    assertThat(json.toUtf8()).isEqualTo(mapper.writeValueAsString(invoice));
    assertThat(invoices.decode(json)).usingRecursiveComparison().isEqualTo(invoice);
  }

  @Test
  void readOnlyPropertyThatJacksonCannotCreateIsRefusedAndItsRowsStayReadable() {
    Principal principal = new Principal();
    principal.authority = () -> "admin";
    assertRefused(principal, "authority");

    Codec<Principal> codec = JsonCodec.of(Principal.class);
    Bytes stored = utf8("{\"name\":\"bob\",\"authority\":{\"role\":\"admin\"}}");
    assertThat(codec.decode(stored).name).isEqualTo("bob");
    assertThatThrownBy(() -> codec.rewrite(stored, same -> same))
        .isInstanceOf(KvException.class)
        .hasMessageContaining("authority");
  }

  @ParameterizedTest
  @FieldSource("MAPPERS")
  void timeInMillisecondsIsReadAsSuch(ObjectMapper mapper) {
    OffsetDateTime utc = TIME.atOffset(ZoneOffset.UTC);
    Duration duration = Duration.ofMillis(90_500);
    Times times =
        new Times(
            TIME,
            List.of(TIME),
            Optional.of(TIME),
            utc,
            utc.toZonedDateTime(),
            utc.toLocalDateTime(),
            utc.toLocalTime(),
            duration,
            TIME,
            utc,
            utc.toLocalDateTime(),
            utc.toOffsetTime(),
            duration);
    Codec<Times> codec = JsonCodec.of(Times.class, mapper);

    Bytes json = codec.encode(times);

    assertThat(json.toUtf8()).isEqualTo(mapper.writeValueAsString(times));
    assertThat(codec.decode(json)).isEqualTo(times);
  }

  @Test
  void mapperThatWritesAllTimesInMillisecondsReadsThemSo() {
    Codec<Instant> codec =
        JsonCodec.of(
            Instant.class,
            JsonCodec.mapperBuilder()
                .enable(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS)
                .disable(DateTimeFeature.WRITE_DATE_TIMESTAMPS_AS_NANOSECONDS)
                .build());
    assertThat(codec.encode(TIME).toUtf8()).isEqualTo(Long.toString(TIME.toEpochMilli()));
    assertThat(codec.decode(codec.encode(TIME))).isEqualTo(TIME);
  }

  @ParameterizedTest
  @FieldSource("MAPPERS")
  void finalListIsReadAndSurvivesAnUpdate(ObjectMapper mapper) {
    Codec<Delivery> codec = JsonCodec.of(Delivery.class, mapper);
    Bytes updated =
        codec.rewrite(
            utf8("{\"items\":[\"tv\"],\"state\":\"open\"}"),
            delivery -> {
              delivery.state = "paid";
              return delivery;
            });
    assertThat(updated.toUtf8()).isEqualTo("{\"items\":[\"tv\"],\"state\":\"paid\"}");
  }

  @Test
  void collectionThatOnlyTheDefaultMapperCanFillIsRefusedWithAnother() {
    Route route = new Route();
    route.getStops().add("Bern");
    Bytes json = JsonCodec.of(Route.class).encode(route);

    Codec<Route> other = JsonCodec.of(Route.class, MAPPERS.get(1));

    assertThatThrownBy(() -> other.encode(route)).hasMessageContaining("the property stops");
    assertThatThrownBy(() -> other.decode(json)).hasMessageContainingAll("stops", "mapperBuilder");
    assertThatThrownBy(() -> other.rewrite(json, same -> same)).hasMessageContaining("stops");
    assertThat(other.decode(other.encode(new Route())).getStops()).isEmpty();
    assertThat(JsonCodec.of(Route.class).decode(json).getStops()).containsExactly("Bern");
  }
}
