package dev.quoin.kv.json;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.io.IOContext;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.annotation.JsonDeserialize;

/** The JSON in these tests has apostrophes for quotes. */
@Tag("extended")
class UnknownPropertiesTest {
  record City(String name) {}

  record User(int logins, @Nullable City city) {}

  private static <T> String rewrite(Codec<T> codec, String stored, UnaryOperator<T> change) {
    return codec.rewrite(utf8(stored.replace('\'', '"')), change).toUtf8().replace('"', '\'');
  }

  private static <T> String rewrite(Class<T> type, String stored, UnaryOperator<T> change) {
    return rewrite(JsonCodec.of(type), stored, change);
  }

  @Test
  void unknownPropertiesStayAtEveryDepthWithTheirDigits() {
    String stored =
        "{'a':1.10,'logins':1,'city':{'zip':[1e400,{'b':null}],'name':'Oslo'},'c':12345678901234567890.0}";

    assertThat(rewrite(User.class, stored, user -> new User(2, new City("Bern"))))
        .isEqualTo(
            "{'a':1.10,'c':12345678901234567890.0,'logins':2,'city':{'zip':[1e400,{'b':null}],'name':'Bern'}}");
    assertThat(rewrite(User.class, stored, user -> new User(2, null)))
        .isEqualTo("{'a':1.10,'c':12345678901234567890.0,'logins':2,'city':null}");
  }

  @Test
  void unchangedNumberKeepsTheDigitsThatItsTypeCannotHold() {
    assertThat(
            rewrite(User.class, "{'logins':1.50}", user -> new User(user.logins, new City("Oslo"))))
        .isEqualTo("{'logins':1.50,'city':{'name':'Oslo'}}");
  }

  @JsonInclude(JsonInclude.Include.NON_NULL)
  @JsonIgnoreProperties(value = "legacy", ignoreUnknown = true)
  record Renamed(
      @JsonAlias("nick") @Nullable String name,
      @JsonAlias("town") @Nullable City city,
      @JsonIgnore @Nullable String secret) {}

  @Test
  void aliasedIgnoredAndClearedPropertiesAreKnown() {
    String stored = "{'nick':'ann','town':{'name':'Oslo','zip':1},'secret':'s','legacy':1,'new':2}";

    assertThat(rewrite(Renamed.class, stored, old -> new Renamed(null, old.city, null)))
        .isEqualTo("{'new':2,'city':{'zip':1,'name':'Oslo'}}");
    assertThat(
            rewrite(
                Renamed.class,
                "{'name':'ann','city':null,'new':2}",
                old -> new Renamed(null, null, null)))
        .isEqualTo("{'new':2}");
  }

  static class Trip {
    public List<City> stops = new ArrayList<>();

    @JsonAlias("length")
    public int days;

    @JsonUnwrapped(prefix = "by_")
    public @Nullable Renamed owner;
  }

  @Test
  void listKeepsItsStoredElementsEvenIfTheValueIsModifiedInPlace() {
    String stored = "{'stops':[{'name':'Oslo','zip':1}],'length':1,'by_name':'ann','by_age':3}";

    assertThat(
            rewrite(
                Trip.class,
                stored,
                trip -> {
                  trip.days++;
                  trip.owner = new Renamed(null, null, null);
                  return trip;
                }))
        .isEqualTo("{'by_age':3,'stops':[{'name':'Oslo','zip':1}],'days':2}");
    assertThat(
            rewrite(
                Trip.class,
                stored,
                trip -> {
                  trip.stops.add(0, new City("Bern"));
                  return trip;
                }))
        .contains("'stops':[{'name':'Bern'},{'name':'Oslo','zip':1}],");
  }

  record Tour(List<City> stops) {}

  private static String reroute(String stops, UnaryOperator<List<City>> change) {
    return rewrite(Tour.class, "{'stops':" + stops + "}", old -> new Tour(change.apply(old.stops)))
        .replaceAll("^\\{'stops':|}$", "");
  }

  @Test
  void elementKeepsItsOwnStoredFormWhereverItMoves() {
    String stops = "[{'zip':1,'name':'A'},{'zip':2,'name':'A'},{'zip':3,'name':'B'}]";

    assertThat(reroute(stops, old -> List.of(old.get(2), old.get(1))))
        .isEqualTo("[{'zip':3,'name':'B'},{'zip':2,'name':'A'}]");
    assertThat(reroute(stops, old -> List.of(new City("A"), old.get(0), old.get(1), new City("C"))))
        .isEqualTo("[{'name':'A'},{'zip':1,'name':'A'},{'zip':2,'name':'A'},{'name':'C'}]");
  }

  @Test
  void copiedElementKeepsItsStoredFormUnlessItCouldBeAnother() {
    String stops = "[{'zip':1,'name':'A'},{'zip':2,'name':'A'},{'zip':3,'name':'B'}]";

    assertThat(reroute(stops, old -> List.of(new City("A"), new City("A"))))
        .isEqualTo("[{'zip':1,'name':'A'},{'zip':2,'name':'A'}]");
    assertThat(reroute(stops, old -> List.of(new City("B"), new City("A"))))
        .isEqualTo("[{'zip':3,'name':'B'},{'name':'A'}]");
  }

  static class Region {
    public Set<City> cities = new TreeSet<>(Comparator.comparing(City::name));
    public List<Region> parts = new ArrayList<>();

    public void setCities(List<City> stored) {
      cities.addAll(stored);
    }
  }

  @Test
  void elementThatIsModifiedInPlaceKeepsItsUnknownPropertiesAndThoseOfItsSortedSet() {
    String stored =
        "{'cities':[],'parts':[{'id':1},{'id':2,'cities':[{'name':'C','zip':3},{'name':'A','zip':4}],'parts':[]}]}";

    assertThat(
            rewrite(
                Region.class,
                stored,
                region -> {
                  region.parts.remove(0);
                  region.parts.get(0).cities.add(new City("B"));
                  return region;
                }))
        .isEqualTo(
            "{'cities':[],'parts':[{'id':2,'cities':[{'name':'A','zip':4},{'name':'B'},{'name':'C','zip':3}],'parts':[]}]}");
  }

  record Atlas(Map<String, City> cities, Optional<City> capital) {}

  @Test
  void removedKeyOfAMapStaysRemovedAndItsOtherValuesAreMerged() {
    assertThat(
            rewrite(
                Atlas.class,
                "{'cities':{'a':{'name':'A'},'0/~':{'name':'B','zip':1}},'capital':{'name':'C','zip':2}}",
                atlas -> new Atlas(Map.of("0/~", new City("b")), Optional.of(new City("c")))))
        .isEqualTo("{'cities':{'0/~':{'zip':1,'name':'b'}},'capital':{'zip':2,'name':'c'}}");
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
  @JsonSubTypes({
    @JsonSubTypes.Type(value = Card.class, name = "card"),
    @JsonSubTypes.Type(value = Cash.class, name = "cash")
  })
  sealed interface Payment {}

  record Card(int digits) implements Payment {}

  record Cash() implements Payment {}

  @Test
  void objectOfAnotherClassInheritsNothing() {
    String stored = "{'type':'card','digits':1,'expires':2}";

    assertThat(rewrite(Payment.class, stored, card -> new Card(5)))
        .isEqualTo("{'expires':2,'type':'card','digits':5}");
    assertThat(rewrite(Payment.class, stored, card -> new Cash())).isEqualTo("{'type':'cash'}");
    assertThat(rewrite(Payment.class, "{'type':'cash','tip':1}", cash -> cash))
        .isEqualTo("{'tip':1,'type':'cash'}");
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
  @JsonSubTypes(@JsonSubTypes.Type(value = Voucher.class, name = "voucher"))
  abstract static class Discount {}

  static class Voucher extends Discount {
    public @Nullable String type;
  }

  record Sale(int visits, Discount discount) {}

  @Test
  void nameThatAnObjectRepeatsKeepsBothValuesWhetherOrNotTheyAreKnown() {
    String discount = "'discount':{'code':7,'type':'voucher','type':'gift'}";

    assertThat(
            rewrite(Sale.class, "{'visits':1," + discount + "}", old -> new Sale(2, old.discount)))
        .isEqualTo("{'visits':2," + discount + "}");
    assertThat(rewrite(City.class, "{'name':'a'," + discount + "}", old -> new City("b")))
        .isEqualTo("{" + discount + ",'name':'b'}");
    assertThat(
            rewrite(Payment.class, "{'type':'card','type':'visa','digits':1}", old -> new Card(2)))
        .isEqualTo("{'type':'card','type':'visa','digits':2}");
    assertThat(rewrite(User.class, "{'logins':1,'logins':2}", old -> new User(1, null)))
        .isEqualTo("{'logins':1,'city':null}");
  }

  @JsonIdentityInfo(generator = ObjectIdGenerators.IntSequenceGenerator.class)
  static class Person {
    public @Nullable String name;
  }

  record Task(int edits, Person author) {}

  record AssignedTask(int edits, Person author, Person assignee) {}

  @Test
  void unknownReferenceStaysAfterItsObject() {
    Person ann = new Person();
    JsonCodec<AssignedTask> later = JsonCodec.of(AssignedTask.class);

    AssignedTask task =
        later.decode(
            JsonCodec.of(Task.class)
                .rewrite(
                    later.encode(new AssignedTask(0, ann, ann)), old -> new Task(1, old.author)));

    assertThat(task.edits).isEqualTo(1);
    assertThat(task.assignee).isNotNull().isSameAs(task.author);
  }

  @Test
  void valueThatWouldNotReadBackIsStoredWithoutItsUnknownProperties() {
    String stored = "{'edits':0,'assignee':{'@id':1,'name':'ann'},'author':null,'new':1}";

    assertThat(
            rewrite(
                AssignedTask.class, stored, old -> new AssignedTask(1, old.assignee, old.assignee)))
        .isEqualTo("{'edits':1,'author':{'@id':1,'name':'ann'},'assignee':1}");
  }

  static class Label {
    public int number;
  }

  static class Profile {
    public Set<String> tags = new HashSet<>();
    public Set<Label> labels = new HashSet<>();
    private String name = "";

    public String getName() {
      return name;
    }

    public void setName(String name) {
      this.name = name.trim();
    }
  }

  static class TimedProfile extends Profile {
    private static final AtomicLong CLOCK = new AtomicLong();

    public long getAge() {
      return CLOCK.incrementAndGet();
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {Profile.class, TimedProfile.class})
  <T extends Profile> void valueThatIsWrittenDifferentlyEachTimeKeepsItsUnknownProperties(
      Class<T> type) {
    String stored = "{'name':' ann ','labels':[{'number':1},{'number':2},{'number':3}],'new':1}";
    for (int i = 0; i < 20; i++) {
      String rewritten =
          rewrite(
              type,
              stored,
              profile -> {
                profile.tags = new LinkedHashSet<>(List.of("z", "b", "a"));
                return profile;
              });
      assertThat(rewritten).contains("'new':1", "'z'", "{'number':2}");
    }
  }

  static class Shelf {
    public Set<Label> labels = new HashSet<>();

    public int getFirst() {
      return labels.iterator().next().number;
    }
  }

  /** The order of the set decides which of its elements holds the person, and which the ID. */
  static class Board {
    public Set<Seat> seats = new HashSet<>();
  }

  static class Seat {
    public int number;
    public @Nullable Person person;
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 20})
  void setWhoseOrderShowsNeverCostsTheUnknownProperties(int size) {
    String labels = ",{'number':2}".repeat(size - 1);
    String seats = ",{'number':2,'person':1}".repeat(size - 1);
    for (int i = 0; i < 1_000; i++) {
      assertThat(rewrite(Shelf.class, "{'labels':[{'number':1}" + labels + "],'new':1}", s -> s))
          .contains("'new':1");
      assertThat(
              rewrite(
                  Board.class,
                  "{'seats':[{'number':1,'person':{'@id':1,'name':'a'}}" + seats + "],'new':1}",
                  same -> same))
          .contains("'new':1");
    }
  }

  /** An absent limit is read as 0 in the first version, and as 10 in the second. */
  static class Plan extends Shelf {
    public int version;
    private @Nullable Integer limit;

    public int getLimit() {
      return limit != null ? limit : version < 2 ? 0 : 10;
    }

    public void setLimit(int limit) {
      this.limit = limit;
    }
  }

  @Test
  void setWhoseOrderShowsDoesNotHideAPropertyThatWouldReadBackWrongly() {
    String stored = "{'labels':[{'number':1},{'number':2}],'version':1,'new':1}";
    for (int i = 0; i < 100; i++) {
      String rewritten =
          rewrite(
              Plan.class,
              stored,
              plan -> {
                plan.version = 2;
                plan.setLimit(0);
                return plan;
              });
      assertThat(rewritten).contains("'limit':0").doesNotContain("'new'");
    }
  }

  @JsonDeserialize(using = WeightReader.class)
  record Weight(int grams) {}

  /** Needs the property that holds the weight. */
  static final class WeightReader extends ValueDeserializer<Weight> {
    @Override
    public ValueDeserializer<?> createContextual(
        DeserializationContext context, BeanProperty property) {
      Objects.requireNonNull(property);
      return this;
    }

    @Override
    public Weight deserialize(JsonParser parser, DeserializationContext context) {
      return new Weight(context.readTree(parser).get("grams").asInt());
    }
  }

  record Parcel(Weight total, List<Weight> parts, City to) {}

  @Test
  void classWhoseDeserializerNeedsItsPropertyLeavesTheRestItsUnknownProperties() {
    String rest = "'parts':[{'grams':1}],'to':{'zip':1,'name':'Oslo'}}";

    assertThat(
            rewrite(
                Parcel.class,
                "{'new':1,'total':{'grams':1}," + rest,
                old -> new Parcel(new Weight(2), old.parts, old.to)))
        .isEqualTo("{'new':1,'total':{'grams':2}," + rest);
  }

  static class Tagged {
    public int edits;

    @JsonSetter(nulls = Nulls.AS_EMPTY)
    public @Nullable List<String> tags;
  }

  @Test
  void setterThatReplacesNullIsNoReasonToDropUnknownProperties() {
    assertThat(
            rewrite(
                Tagged.class,
                "{'edits':1,'new':7}",
                tagged -> {
                  tagged.edits++;
                  return tagged;
                }))
        .isEqualTo("{'new':7,'edits':2}");
  }

  @Test
  void changedPropertyFollowsAnUnknownOneThatMayBeItsNewName() {
    assertThat(rewrite(City.class, "{'name':'a','fullName':'a'}", old -> new City("b")))
        .isEqualTo("{'fullName':'a','name':'b'}");
  }

  record Point(int x, float y) {}

  record Track(int edits, Set<Long> times, Set<Point> points) {}

  /** Comparing each element with all others would take minutes. */
  @Test
  @Timeout(60)
  void largeUnchangedSetsKeepTheirUnknownPropertiesAndDigits() {
    StringJoiner times = new StringJoiner(",", "'times':[", "]");
    StringJoiner points = new StringJoiner(",", "'points':[", "]");
    for (int i = 20_000; i > 0; i--) {
      times.add(i + ".5");
      points.add("{'x':%s,'y':%s.1234567891,'z':1}".formatted(i % 3, i));
    }
    String sets = times + "," + points + "}";

    String rewritten =
        rewrite(Track.class, "{'edits':0," + sets, old -> new Track(1, old.times, old.points));

    assertThat(rewritten.equals("{'edits':1," + sets)).as("the sets are unchanged").isTrue();
  }

  static class Reply {
    public List<Reply> replies = new ArrayList<>();
    public String status = "new";
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void deeplyNestedListsGetANewDefault() {
    String stored = "{'replies':[{},".repeat(300) + "{}" + "]}".repeat(300);

    assertThat(rewrite(Reply.class, stored, same -> same).split("'status'")).hasSize(602);
  }

  record Price(int schema, long amount) {
    Price {
      amount *= schema < 2 ? 100 : 1;
      schema = 2;
    }
  }

  static class Contact {
    public List<String> emails = new ArrayList<>();

    public void setEmail(String former) {
      emails.add(former);
    }
  }

  record Line(int item, @Nullable String id) {
    Line {
      id = id == null ? "generated" : id;
    }
  }

  record Cart(List<Line> lines) {}

  @Test
  void whatDecodingHasMigratedIsStored() {
    assertThat(rewrite(Price.class, "{'amount':12}", same -> same))
        .isEqualTo("{'schema':2,'amount':1200}");
    assertThat(
            rewrite(Price.class, "{'schema':1,'amount':12}", old -> new Price(2, old.amount + 1)))
        .isEqualTo("{'schema':2,'amount':1201}");
    assertThat(rewrite(Contact.class, "{'emails':[],'email':'a@x'}", same -> same))
        .isEqualTo("{'emails':['a@x']}");
    assertThat(rewrite(Cart.class, "{'lines':[{'item':1}]}", same -> same))
        .isEqualTo("{'lines':[{'item':1,'id':'generated'}]}");
  }

  record Route(LinkedHashSet<City> stops, TreeSet<Integer> days) {}

  @Test
  void unchangedSetKeepsItsStoredFormInAnyOrder() {
    String stored = "{'stops':[{'name':'B','zip':1},{'name':'A','zip':2}],'days':[2,1]}";

    assertThat(rewrite(Route.class, stored, same -> same)).isEqualTo(stored);
  }

  record Earlier(int visits, @Nullable String name) {}

  record Later(int visits, @JsonAlias("name") @Nullable String fullName) {}

  @Test
  void laterReleaseReadsAPropertyThatItHasRenamed() {
    JsonCodec<Earlier> earlier = JsonCodec.of(Earlier.class);
    JsonCodec<Later> later = JsonCodec.of(Later.class);
    UnaryOperator<Earlier> visit = old -> new Earlier(old.visits + 1, old.name);

    Bytes visited = earlier.rewrite(later.encode(new Later(1, "Ann")), visit);
    Bytes renamed = earlier.rewrite(visited, old -> new Earlier(old.visits, "Bob"));

    assertThat(later.decode(visited)).isEqualTo(new Later(2, "Ann"));
    assertThat(later.decode(renamed)).isEqualTo(new Later(2, "Bob"));
    assertThat(later.decode(earlier.rewrite(renamed, visit))).isEqualTo(new Later(3, "Bob"));
  }

  record Greeting(String name) {
    public int getLength() {
      return name.length();
    }
  }

  @Test
  void valueThatOnlyTheChangeMakesWritableKeepsItsUnknownProperties() {
    assertThat(rewrite(Greeting.class, "{'new':1}", old -> new Greeting("ann")))
        .isEqualTo("{'new':1,'name':'ann','length':3}");
  }

  @Test
  void mappedCodecKeepsThemToo() {
    Codec<String> names = JsonCodec.of(City.class).map(City::name, City::new);

    assertThat(rewrite(names, "{'name':'a','zip':1}", name -> name + "b"))
        .isEqualTo("{'zip':1,'name':'ab'}");
  }

  @SuppressWarnings("serial")
  private static final class CountingFactory extends JsonFactory {
    int parsers;

    @Override
    protected JsonParser _createParser(
        ObjectReadContext reading, IOContext context, byte[] data, int offset, int length) {
      parsers++;
      return super._createParser(reading, context, data, offset, length);
    }
  }

  @Test
  void valueWithoutUnknownPropertiesIsNotParsedAgain() {
    CountingFactory factory = new CountingFactory();
    JsonCodec<City> codec = JsonCodec.of(City.class, new ObjectMapper(factory));
    var _ = codec.encode(codec.decode(utf8("{\"name\":\"a\"}")));
    int plain = factory.parsers;

    assertThat(rewrite(codec, "{'name':'a'}", city -> new City("b"))).isEqualTo("{'name':'b'}");
    assertThat(factory.parsers).isPositive().isEqualTo(2 * plain);
  }
}
