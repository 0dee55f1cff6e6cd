package dev.quoin.kv.json;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonGetter;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeInfo.As;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.annotation.JsonView;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import java.beans.ConstructorProperties;
import java.io.File;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URL;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Collection;
import java.util.Currency;
import java.util.Date;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TimeZone;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/**
 * Classes as applications store them. The samples of preview 14 hold their names and fields, so add
 * a class instead of changing one.
 */
// Jackson and RandomRows use the members, and applications write such code.
@SuppressWarnings({"unused", "ArrayRecordComponent", "EnumOrdinal"})
final class Rows {
  static final List<Class<?>> ALL =
      List.of(
          Numbers.class,
          Texts.class,
          Times.class,
          Calendars.class,
          Legacy.class,
          Formatted.class,
          Library.class,
          Containers.class,
          Maybe.class,
          MaybePrimitive.class,
          Untyped.class,
          Enums.class,
          Keys.class,
          TimeKeys.class,
          RecordKeys.class,
          Acronyms.class,
          Components.class,
          TwoConstructors.class,
          Finals.class,
          GetterOnly.class,
          Created.class,
          Declared.class,
          Renamed.class,
          Wrappers.class,
          Sorted.class,
          Sparse.class,
          Open.class,
          Flat.class,
          FlatRecord.class,
          Linked.class,
          Polymorphic.class,
          External.class,
          ByClass.class,
          Network.class,
          MoreFormats.class,
          MoreContainers.class,
          Included.class,
          NonDefault.class,
          Members.class,
          Typed.class,
          Generic.class,
          ExternalRecord.class,
          Repeating.class);

  private Rows() {}

  record Numbers(
      byte b,
      short s,
      int i,
      long l,
      float f,
      double d,
      boolean flag,
      Double boxed,
      BigDecimal exact,
      BigInteger huge) {}

  record Texts(String text, char letter, char[] letters, byte[] bytes, Map<String, String> names) {}

  record Times(
      Instant instant,
      LocalDate date,
      LocalTime time,
      LocalDateTime local,
      OffsetDateTime offset,
      OffsetTime offsetTime,
      ZonedDateTime zoned,
      Duration duration,
      Period period) {}

  record Calendars(
      Year year,
      Month month,
      YearMonth yearMonth,
      MonthDay monthDay,
      DayOfWeek day,
      ZoneId zone,
      ZoneOffset offset,
      List<Month> months,
      EnumSet<Month> season) {}

  record Legacy(
      Date date,
      java.sql.Date day,
      Time time,
      Timestamp timestamp,
      Calendar calendar,
      TimeZone zone) {}

  record Formatted(
      @JsonFormat(shape = JsonFormat.Shape.NUMBER) Year year,
      @JsonFormat(shape = JsonFormat.Shape.NUMBER) Month month,
      @JsonFormat(pattern = "MMM") Month named,
      @JsonFormat(shape = JsonFormat.Shape.NUMBER) Instant instant,
      @JsonFormat(shape = JsonFormat.Shape.NUMBER) java.sql.Date millis,
      @JsonFormat(shape = JsonFormat.Shape.STRING) java.sql.Date text,
      @JsonFormat(pattern = "dd.MM.yyyy") java.sql.Date day,
      @JsonFormat(pattern = "dd.MM.uuuu") LocalDate date,
      @JsonFormat(shape = JsonFormat.Shape.ARRAY) LocalDateTime parts,
      @JsonFormat(shape = JsonFormat.Shape.STRING) double number,
      @JsonFormat(shape = JsonFormat.Shape.NUMBER) Size size) {}

  record Library(Locale locale, Currency currency, UUID id, URI uri) {}

  record Containers(
      List<Point> list,
      Set<String> set,
      long[] array,
      Point[] points,
      Map<String, List<Integer>> map) {}

  record Maybe(Optional<String> text, Optional<Point> point, List<Optional<Long>> list) {}

  record MaybePrimitive(OptionalInt i, OptionalLong l, OptionalDouble d) {}

  record Untyped(Object any, List<Object> list, Map<String, Object> map, Number number) {}

  record Point(int x, int y) {}

  enum Size {
    SMALL,
    @JsonProperty("big")
    LARGE {};

    @Override
    public String toString() {
      return "size " + ordinal();
    }
  }

  enum Coded {
    ON,
    OFF;

    public String getCode() {
      return name();
    }

    @JsonCreator
    static Coded of(String code) {
      return valueOf(code);
    }
  }

  enum Rank {
    FIRST,
    SECOND;

    @JsonValue
    int number() {
      return ordinal() + 10;
    }
  }

  record Enums(Size size, Coded coded, Rank rank, EnumSet<Size> set, EnumMap<Size, Integer> map) {}

  record Keys(
      Map<Size, Integer> sizes,
      Map<Rank, Integer> ranks,
      Map<Long, Integer> longs,
      Map<Double, Integer> doubles,
      Map<Float, Integer> floats,
      Map<Boolean, Integer> flags,
      Map<Character, Integer> letters,
      Map<UUID, Integer> ids,
      Map<Locale, Integer> locales,
      Map<Currency, Integer> currencies,
      Map<BigDecimal, Integer> prices) {}

  record TimeKeys(
      Map<Instant, Integer> instants,
      Map<LocalDate, Integer> dates,
      Map<LocalDateTime, Integer> locals,
      Map<LocalTime, Integer> times,
      Map<OffsetDateTime, Integer> offsets,
      Map<ZonedDateTime, Integer> zoned,
      Map<Duration, Integer> durations,
      Map<Period, Integer> periods,
      Map<Month, Integer> months,
      Map<Year, Integer> years,
      Map<YearMonth, Integer> yearMonths,
      Map<MonthDay, Integer> days,
      Map<ZoneId, Integer> zones,
      Map<Date, Integer> legacy) {}

  record RecordKeys(Map<Code, Integer> codes) {}

  static final class Acronyms {
    private String url;
    private int xCoord;
    private int yCoord;
    private boolean ok;
    private String eTag;
    private String id;
    public String ISBN;

    public String getURL() {
      return url;
    }

    public void setURL(String url) {
      this.url = url;
    }

    public int getXCoord() {
      return xCoord;
    }

    public void setXCoord(int xCoord) {
      this.xCoord = xCoord;
    }

    public int getyCoord() {
      return yCoord;
    }

    public void setyCoord(int yCoord) {
      this.yCoord = yCoord;
    }

    public boolean isOK() {
      return ok;
    }

    private void setOK(boolean ok) {
      this.ok = ok;
    }

    public String getETag() {
      return eTag;
    }

    public void setETag(String eTag) {
      this.eTag = eTag;
    }

    public String get_id() {
      return id;
    }

    public void set_id(String id) {
      this.id = id;
    }

    public Void getNothing() {
      return null;
    }
  }

  record Components(
      String URL,
      int xCoord,
      boolean isOpen,
      @JsonAlias("was") @JsonProperty("now") String renamed) {
    public int getXOffset() {
      return xCoord + 1;
    }
  }

  static final class TwoConstructors {
    public String zone = "initial";
    public int count = 7;

    @JsonView(Point.class)
    public List<String> tags = List.of("initial");

    public TwoConstructors() {}

    public TwoConstructors(List<String> tags, int count, String zone) {
      this.tags = tags;
      this.count = count;
      this.zone = zone;
    }
  }

  static final class Finals {
    public final List<String> open = new ArrayList<>(List.of("initial"));
    private final Point hidden = new Point(1, 2);

    public Point getHidden() {
      return hidden;
    }
  }

  static final class GetterOnly {
    private final List<String> items = new ArrayList<>();
    private final Map<String, Integer> amounts = new LinkedHashMap<>();

    public List<String> getLines() {
      return items;
    }

    public Map<String, Integer> getTotals() {
      return amounts;
    }
  }

  static final class Created {
    public int added = 7;
    public final String name;
    public final long number;

    @JsonCreator
    private Created(@JsonProperty("number") long number, @JsonProperty("name") String name) {
      this.number = number;
      this.name = name;
    }
  }

  static final class Declared {
    public final String name;
    public final long number;

    @ConstructorProperties({"number", "name"})
    Declared(long first, String second) {
      this.number = first;
      this.name = second;
    }
  }

  /** The annotation renames only the parameter, so Jackson 2 wrote the getter's name. */
  static final class Renamed {
    private final String firstName;

    @JsonCreator
    Renamed(@JsonProperty("first_name") String firstName) {
      this.firstName = firstName;
    }

    public String getFirstName() {
      return firstName;
    }
  }

  record Email(@JsonValue String address) {}

  static final class Code {
    private final String value;

    private Code(String value) {
      this.value = String.valueOf(value);
    }

    public String getValue() {
      return value;
    }

    @JsonValue
    String text() {
      return String.valueOf(value);
    }
  }

  static final class Settings {
    private final Map<String, Integer> values;

    @JsonCreator
    Settings(Map<String, Integer> values) {
      this.values = values;
    }

    @JsonAnyGetter
    public Map<String, Integer> getValues() {
      return values;
    }
  }

  record Wrappers(
      Email email,
      Code code,
      Settings settings,
      Charset charset,
      File file,
      Pattern pattern,
      AtomicLong counter,
      StringBuilder text) {}

  @JsonPropertyOrder(value = "zone", alphabetic = true)
  record Sorted(int second, int first, String zone, @JsonProperty("a") int third) {
    public int getBoth() {
      return first + second;
    }
  }

  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  record Sparse(
      String text,
      List<String> list,
      Optional<String> maybe,
      Locale locale,
      UUID id,
      Date date,
      java.sql.Date day,
      Year year,
      Month month,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) int number,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) Boolean flag,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) OptionalInt absent,
      Defaults defaults) {}

  @JsonInclude(JsonInclude.Include.NON_DEFAULT)
  static final class Defaults {
    public boolean flag = true;
    public Size size = Size.SMALL;
    public String text;
  }

  static final class Open {
    private final Map<String, Integer> others = new LinkedHashMap<>();
    public String name;

    @JsonAnyGetter
    Map<String, Integer> others() {
      return others;
    }

    @JsonAnySetter
    void set(String key, Integer value) {
      others.put(key, value);
    }
  }

  static final class Flat {
    public String before;

    @JsonUnwrapped(prefix = "at_")
    public Point point;

    public String after;
  }

  record FlatRecord(String before, @JsonUnwrapped Point point, String after) {}

  @JsonIdentityInfo(generator = ObjectIdGenerators.IntSequenceGenerator.class)
  static final class Node {
    public String name;
  }

  record Linked(Node first, List<Node> others) {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
  @JsonSubTypes({
    @JsonSubTypes.Type(value = Cash.class, name = "cash"),
    @JsonSubTypes.Type(Card.class)
  })
  sealed interface Payment {}

  sealed interface Physical extends Payment {}

  record Cash(long cents) implements Physical {}

  record Card(String number) implements Payment {}

  sealed interface Shape {}

  record Circle(int radius) implements Shape {}

  record Square(int side) implements Shape {}

  record Polymorphic(
      Payment payment,
      List<Payment> payments,
      Map<String, Physical> physical,
      Optional<Payment> maybe,
      Cash cash,
      @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = As.WRAPPER_OBJECT)
          @JsonSubTypes({
            @JsonSubTypes.Type(value = Circle.class, name = "o"),
            @JsonSubTypes.Type(Square.class)
          })
          Shape wrapped,
      @JsonTypeInfo(use = JsonTypeInfo.Id.DEDUCTION)
          @JsonSubTypes({@JsonSubTypes.Type(Circle.class), @JsonSubTypes.Type(Square.class)})
          Shape deduced,
      @JsonTypeInfo(use = JsonTypeInfo.Id.MINIMAL_CLASS) Shape minimal) {}

  /** The type ID is also a property of its own. */
  static final class External {
    public String kind;

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = As.EXTERNAL_PROPERTY, property = "kind")
    @JsonSubTypes({
      @JsonSubTypes.Type(value = Circle.class, name = "circle"),
      @JsonSubTypes.Type(value = Square.class, name = "square")
    })
    public Shape shape;
  }

  record ByClass(@JsonTypeInfo(use = JsonTypeInfo.Id.CLASS) Object any) {}

  record Network(
      InetAddress address,
      InetSocketAddress socket,
      URL url,
      Path path,
      Class<?> type,
      ByteBuffer buffer) {}

  @JsonFormat(shape = JsonFormat.Shape.ARRAY)
  record Pair(int right, String left) {}

  enum Numbered {
    @JsonProperty("5")
    FIVE,
    @JsonProperty("0")
    ZERO
  }

  @JsonFormat(shape = JsonFormat.Shape.NUMBER)
  enum Level {
    @JsonProperty("low")
    LOW,
    HIGH {}
  }

  record MoreFormats(
      Pair pair,
      @JsonFormat(shape = JsonFormat.Shape.NUMBER) Numbered numbered,
      @JsonFormat(timezone = "Asia/Tokyo") Date tokyo,
      @JsonFormat(pattern = "yyyy-MM-dd HH:mm:ssXXX") Date pattern,
      @JsonFormat(shape = JsonFormat.Shape.STRING) Calendar calendar,
      @JsonFormat(pattern = "uuuu-MM-dd HH:mm", timezone = "UTC") Instant minute,
      @JsonFormat(pattern = "uuuu-MM-dd HH:mmXXX") OffsetDateTime offset,
      @JsonFormat(timezone = "Asia/Tokyo") ZonedDateTime zoned,
      Level level,
      @JsonFormat(shape = JsonFormat.Shape.STRING) Level levelName,
      @JsonFormat(shape = JsonFormat.Shape.NUMBER) List<Numbered> ordinals,
      @JsonFormat(shape = JsonFormat.Shape.NUMBER) Duration seconds,
      @JsonFormat(shape = JsonFormat.Shape.NUMBER_INT) LocalDate epochDay,
      @JsonFormat(pattern = "uuuu") Year year,
      @JsonFormat(shape = JsonFormat.Shape.NUMBER) boolean bit,
      @JsonFormat(shape = JsonFormat.Shape.STRING) BigDecimal price,
      @JsonFormat(shape = JsonFormat.Shape.STRING) long id,
      @JsonFormat(shape = JsonFormat.Shape.STRING) long[] ids,
      @JsonFormat(shape = JsonFormat.Shape.STRING) List<Long> list,
      @JsonFormat(shape = JsonFormat.Shape.ARRAY) byte[] bytes,
      @JsonFormat(pattern = "dd.MM.uuuu") List<LocalDate> days,
      @JsonFormat(with = JsonFormat.Feature.WRITE_SORTED_MAP_ENTRIES)
          Map<String, Integer> sorted) {}

  record MoreContainers(
      Collection<Size> collection,
      Iterable<Point> iterable,
      Set<Size> sizes,
      Map.Entry<String, Integer> entry,
      double[] doubles,
      float[] floats,
      Locale[] locales,
      Month[] months,
      Map<String, Optional<String>> maybe) {}

  record Included(
      @JsonInclude(content = JsonInclude.Include.NON_EMPTY) Map<String, String> map,
      @JsonInclude(content = JsonInclude.Include.NON_EMPTY) List<String> list,
      @JsonInclude(content = JsonInclude.Include.NON_EMPTY) String[] array,
      @JsonInclude(JsonInclude.Include.NON_NULL) Optional<String> maybe,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) Email email,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) Date date,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) BigDecimal price) {}

  @JsonInclude(JsonInclude.Include.NON_DEFAULT)
  record NonDefault(
      int number,
      Integer boxed,
      boolean flag,
      Boolean boxedFlag,
      String text,
      List<String> list,
      Optional<String> maybe) {}

  @JsonIgnoreProperties(value = "total", allowGetters = true)
  @JsonIncludeProperties({"total", "skipped", "label", "second", "first", "day"})
  static final class Members {
    @JsonSetter(nulls = Nulls.SKIP)
    public String skipped = "initial";

    @JsonProperty(index = 2)
    int second;

    @JsonProperty(index = 1)
    int first;

    @JsonFormat(shape = JsonFormat.Shape.NUMBER)
    private DayOfWeek day;

    private String text;

    public int getTotal() {
      return first + second;
    }

    @JsonGetter("label")
    String text() {
      return text;
    }

    @JsonSetter("label")
    void text(String text) {
      this.text = text;
    }
  }

  @JsonTypeInfo(
      use = JsonTypeInfo.Id.NAME,
      include = As.EXISTING_PROPERTY,
      property = "type",
      visible = true,
      defaultImpl = Opened.class)
  @JsonSubTypes(@JsonSubTypes.Type(value = Opened.class, name = "opened"))
  sealed interface Event {}

  record Opened(String type, int number) implements Event {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
  @JsonSubTypes({
    @JsonSubTypes.Type(Word.class),
    @JsonSubTypes.Type(Mode.class),
    @JsonSubTypes.Type(Spot.class)
  })
  sealed interface Token {}

  record Word(@JsonValue String text) implements Token {}

  record Spot(@JsonValue Point point) implements Token {}

  enum Mode implements Token {
    READ,
    WRITE
  }

  record Typed(
      Event event,
      Token token,
      List<Token> tokens,
      @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS) List<Object> objects) {}

  static class Box<T> {
    public T content;
  }

  static final class PaymentBox extends Box<Payment> {}

  /** Its JSON has the name twice. */
  @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "type")
  record Twice(String type) {}

  record Repeating(Twice twice) {}

  record Generic(PaymentBox box) {}

  record ExternalRecord(
      @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = As.EXTERNAL_PROPERTY, property = "kind")
          @JsonSubTypes({@JsonSubTypes.Type(Circle.class), @JsonSubTypes.Type(Square.class)})
          Shape shape,
      int size) {}
}
