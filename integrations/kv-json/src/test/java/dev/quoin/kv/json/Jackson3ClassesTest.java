package dev.quoin.kv.json;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.KvException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.EnumNamingStrategies;
import tools.jackson.databind.EnumNamingStrategy;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.annotation.EnumNaming;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonNaming;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.jsontype.NamedType;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * Classes that are written for Jackson 3. Preview 14 stored them as if they had no such annotation.
 */
final class Jackson3ClassesTest {
  @JsonNaming(SnakeCaseStrategy.class)
  @JsonIgnoreProperties(ignoreUnknown = true)
  record Customer(
      @JsonAlias("given") String firstName,
      int creditLimit,
      @JsonProperty("tel") String phoneNumber) {}

  static class Person {
    public String firstName;
    private final List<String> nickNames = new ArrayList<>();

    public List<String> getOtherNames() {
      return nickNames;
    }
  }

  @JsonNaming(SnakeCaseStrategy.class)
  static final class Employee extends Person {}

  @JsonDeserialize(builder = Built.Builder.class)
  @JsonNaming(SnakeCaseStrategy.class)
  record Built(String firstName) {
    @JsonNaming(SnakeCaseStrategy.class)
    static final class Builder {
      private String name;

      public Builder withFirstName(String name) {
        this.name = name;
        return this;
      }

      public Built build() {
        return new Built(name);
      }
    }
  }

  @EnumNaming(EnumNamingStrategies.LowerCamelCaseStrategy.class)
  enum Color {
    DARK_RED
  }

  record Paint(Color color, Map<Color, Integer> stock) {}

  @JsonNaming(SnakeCaseStrategy.class)
  record Address(String postCode) {}

  record Letter(@JsonUnwrapped Address address) {}

  record Invoice(@JsonUnwrapped(prefix = "to_") Address address) {}

  static final class Parcel {
    @JsonUnwrapped(prefix = "to_")
    public Address address;
  }

  @JsonNaming
  interface JavaNamesMixIn {}

  record Masked(@JsonSerialize(using = Mask.class) String card, int uses) {}

  static final class Mask extends ValueSerializer<String> {
    @Override
    public void serialize(String card, JsonGenerator out, SerializationContext context) {
      out.writeString("*" + card.charAt(card.length() - 1));
    }
  }

  record Priced(@JsonDeserialize(using = FromText.class) Address address, int cents) {}

  static final class FromText extends ValueDeserializer<Address> {
    @Override
    public Address deserialize(JsonParser in, DeserializationContext context) {
      return new Address(in.getValueAsString());
    }
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
  sealed interface Payment {}

  record Cash(long cents) implements Payment {}

  record Order(Payment payment, JsonNode details) {}

  static final class Price {
    public final long cents;
    public final String currency;

    public Price(String currency, long cents) {
      this.cents = cents;
      this.currency = currency;
    }
  }

  static final class Weight {
    public final long grams;

    public Weight(long grams) {
      this.grams = grams;
    }
  }

  @JsonNaming(SnakeCaseStrategy.class)
  interface Named {}

  record ProfileA(String firstName) {}

  record ProfileB(String firstName) implements Named {}

  record ProfileC(@JsonSerialize(using = Mask.class) String firstName) {}

  @Test
  void renamedPropertyIsWrittenUnderItsNewNameAndReadUnderEither() {
    Codec<Customer> codec = JsonCodec.of(Customer.class);
    Customer ann = new Customer("Ann", 500, "1");
    Bytes json = utf8("{\"first_name\":\"Ann\",\"credit_limit\":500,\"tel\":\"1\"}");

    assertThat(codec.encode(ann)).isEqualTo(json);
    assertThat(codec.decode(json)).isEqualTo(ann);
    assertThat(codec.decode(utf8("{\"firstName\":\"Ann\",\"creditLimit\":500,\"tel\":\"1\"}")))
        .isEqualTo(ann);
    assertThat(codec.decode(utf8("{\"given\":\"Ann\",\"phoneNumber\":\"1\"}")))
        .isEqualTo(new Customer("Ann", 0, null));
  }

  @Test
  void updateReplacesTheJavaNamesAndKeepsUnknownProperties() {
    Bytes stored = utf8("{\"firstName\":\"Ann\",\"creditLimit\":500,\"tel\":\"1\",\"added\":1}");
    Bytes updated =
        JsonCodec.of(Customer.class).rewrite(stored, old -> new Customer(old.firstName(), 0, "1"));
    assertThat(updated.toUtf8())
        .isEqualTo("{\"added\":1,\"first_name\":\"Ann\",\"credit_limit\":0,\"tel\":\"1\"}");
  }

  @Test
  void javaNamesOfInheritedBuiltAndUnwrappedPropertiesAreRead() {
    Bytes stored = utf8("{\"firstName\":\"Ann\",\"otherNames\":[\"A\"],\"postCode\":\"0150\"}");
    for (Class<? extends Person> type : List.of(Employee.class, Person.class)) {
      Person person = JsonCodec.of(type).decode(stored);
      assertThat(person.firstName).isEqualTo("Ann");
      assertThat(person.getOtherNames()).containsExactly("A");
    }
    assertThat(JsonCodec.of(Built.class).decode(stored)).isEqualTo(new Built("Ann"));
    assertThat(JsonCodec.of(Letter.class).decode(stored))
        .isEqualTo(new Letter(new Address("0150")));
  }

  @Test
  void nameThatTheMapperGaveIsReadToo() {
    ObjectMapper mapper =
        JsonCodec.mapperBuilder()
            .propertyNamingStrategy(PropertyNamingStrategies.KEBAB_CASE)
            .build();
    assertThat(JsonCodec.of(Address.class, mapper).decode(utf8("{\"post-code\":\"0150\"}")))
        .isEqualTo(new Address("0150"));
  }

  @Test
  void renamedConstantIsReadUnderItsJavaName() {
    Paint paint = new Paint(Color.DARK_RED, Map.of(Color.DARK_RED, 1));
    Codec<Paint> codec = JsonCodec.of(Paint.class);
    assertThat(codec.encode(paint).toUtf8())
        .isEqualTo("{\"color\":\"darkRed\",\"stock\":{\"darkRed\":1}}");
    assertThat(codec.decode(utf8("{\"color\":\"DARK_RED\",\"stock\":{\"DARK_RED\":1}}")))
        .isEqualTo(paint);
  }

  @Test
  void javaNameBehindAPrefixFailsUntilAMixInRestoresIt() {
    Bytes stored = utf8("{\"to_postCode\":\"0150\"}");
    for (Class<?> type : List.of(Invoice.class, Parcel.class)) {
      assertThatThrownBy(() -> JsonCodec.of(type).decode(stored))
          .isInstanceOf(UncheckedIOException.class)
          .hasMessageContainingAll("to_postCode", "mix-in");
    }
    Invoice invoice = new Invoice(new Address("0150"));
    Codec<Invoice> codec = JsonCodec.of(Invoice.class);
    assertThat(codec.decode(codec.encode(invoice))).isEqualTo(invoice);

    ObjectMapper mapper =
        JsonCodec.mapperBuilder().addMixIn(Address.class, JavaNamesMixIn.class).build();
    assertThat(JsonCodec.of(Invoice.class, mapper).decode(stored)).isEqualTo(invoice);
    assertThat(JsonCodec.of(Invoice.class, mapper).encode(invoice)).isEqualTo(stored);
  }

  @Test
  void rowWhoseShapeADeserializerDoesNotExpectFails() {
    assertThatThrownBy(() ->
            JsonCodec.of(Priced.class)
                .decode(utf8("{\"address\":{\"postCode\":\"0150\"},\"cents\":5}")))
        .isInstanceOf(UncheckedIOException.class);
  }

  @Test
  void maskReplacesTheStoredValue() {
    Codec<Masked> codec = JsonCodec.of(Masked.class);
    Bytes stored = utf8("{\"card\":\"1234\",\"uses\":1}");
    assertThat(codec.decode(stored)).isEqualTo(new Masked("1234", 1));
    assertThat(codec.rewrite(stored, old -> new Masked(old.card(), 2)).toUtf8())
        .isEqualTo("{\"card\":\"*4\",\"uses\":2}");
  }

  @EnumNaming(EnumNamingStrategy.class)
  interface JavaConstantsMixIn {}

  interface UnmaskedMixIn {
    @JsonSerialize
    String card();
  }

  @Test
  void plainAnnotationsOfAMixInKeepTheEarlierForm() {
    ObjectMapper mapper =
        JsonCodec.mapperBuilder()
            .addMixIn(Color.class, JavaConstantsMixIn.class)
            .addMixIn(Masked.class, UnmaskedMixIn.class)
            .build();
    assertThat(JsonCodec.of(Color.class, mapper).encode(Color.DARK_RED).toUtf8())
        .isEqualTo("\"DARK_RED\"");
    assertThat(JsonCodec.of(Masked.class, mapper).encode(new Masked("1234", 1)).toUtf8())
        .isEqualTo("{\"card\":\"1234\",\"uses\":1}");
  }

  @Test
  void sealedInterfacesAndTreesAreStored() {
    Order order = new Order(new Cash(500), JsonNodeFactory.instance.objectNode().put("gift", true));
    Bytes json = JsonCodec.of(Order.class).encode(order);
    assertThat(json.toUtf8())
        .isEqualTo("{\"payment\":{\"@type\":\"Cash\",\"cents\":500},\"details\":{\"gift\":true}}");
    assertThat(JsonCodec.of(Order.class).decode(json)).isEqualTo(order);
  }

  @Test
  void subtypeOfASealedInterfaceKeepsTheIdThatTheMapperGivesIt() {
    ObjectMapper mapper =
        JsonCodec.mapperBuilder().registerSubtypes(new NamedType(Cash.class, "cash")).build();
    assertThat(JsonCodec.of(Payment.class, mapper).encode(new Cash(1)).toUtf8())
        .isEqualTo("{\"@type\":\"cash\",\"cents\":1}");
  }

  @Test
  void constructorWithRecordedParameterNamesNeedsNoAnnotation() {
    Bytes json = JsonCodec.of(Price.class).encode(new Price("EUR", 499));
    assertThat(json.toUtf8()).isEqualTo("{\"cents\":499,\"currency\":\"EUR\"}");
    assertThat(JsonCodec.of(Price.class).decode(json))
        .usingRecursiveComparison()
        .isEqualTo(new Price("EUR", 499));
    Codec<Weight> weights = JsonCodec.of(Weight.class);
    assertThat(weights.decode(weights.encode(new Weight(5))).grams).isEqualTo(5);
  }

  @Test
  void cacheEntryThatWasWrittenWithoutAnAnnotationIsRejected() {
    Codec<Object> codec =
        PolymorphicJsonCodec.of(getClass().getClassLoader(), _ -> true, "the.setting");
    String json = codec.encode(new ProfileA("Ann")).toUtf8();
    for (String annotated : List.of("ProfileB", "ProfileC")) {
      assertThatThrownBy(() -> codec.decode(utf8(json.replace("ProfileA", annotated))))
          .isInstanceOf(KvException.class)
          .hasMessageContaining("have changed");
    }
    assertThat(codec.encode(new ProfileB("Ann")).toUtf8()).contains("first_name");
  }
}
