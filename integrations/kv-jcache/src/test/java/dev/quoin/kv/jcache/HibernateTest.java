package dev.quoin.kv.jcache;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Scan;
import dev.quoin.kv.jcache.StoredEntries.Stored;
import dev.quoin.kv.opener.serialization.SerializationCodec;
import dev.quoin.kv.testkit.TestKv;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.logging.Logger;
import javax.cache.CacheManager;
import javax.tools.ToolProvider;
import org.hibernate.KeyType;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.boot.registry.BootstrapServiceRegistryBuilder;
import org.hibernate.boot.registry.classloading.internal.ClassLoaderServiceImpl;
import org.hibernate.boot.registry.classloading.spi.ClassLoaderService;
import org.hibernate.cache.spi.access.SoftLock;
import org.hibernate.cfg.Configuration;
import org.hibernate.integrator.spi.Integrator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs releases of a Hibernate application on one database and one store. */
@Tag("extended")
final class HibernateTest {
  /** The edits of the entity's source that releases make. */
  private static final Map<String, List<String>> CHANGES =
      Map.ofEntries(
          Map.entry("none", List.of("/* method */", "void unrelated() {}")),
          Map.entry("added", List.of("/* field */", "String barcode = \"none\";")),
          Map.entry("renamed", List.of("author", "writer")),
          Map.entry("mapped", List.of("@Transient String blurb", "String blurb")),
          Map.entry("inherited", List.of("/* inherited */", "String agent = \"none\";")),
          Map.entry("embedded", List.of("aisle", "walkway")),
          Map.entry("element", List.of("critic", "writer")),
          Map.entry("natural", List.of("prefix", "zone")),
          Map.entry("joined", List.of("nullable = true", "nullable = false")),
          Map.entry("subclass", List.of("/* subclass */", "String age = \"adult\";")),
          Map.entry("converted", List.of("/* converter */", "@Convert(converter = Trimmed.class)")),
          Map.entry("column", List.of("c5", "c6")),
          Map.entry(
              "restricted",
              List.of("/* rows */", "@org.hibernate.annotations.SQLRestriction(\"1 = 1\")")),
          Map.entry("constants", List.of("PAPER, CLOTH", "CLOTH, PAPER")),
          Map.entry(
              "discriminator", List.of("DiscriminatorValue(\"N\")", "DiscriminatorValue(\"F\")")),
          Map.entry(
              "softlyDeleted", List.of("/* entity */", "@org.hibernate.annotations.SoftDelete")),
          Map.entry(
              "selected",
              List.of(
                  "/* entity */",
                  "@org.hibernate.annotations.HQLSelect(query = \"from Book where id = ?1\")")),
          Map.entry("widened", List.of("Integer price = 20", "Long price = 20L")),
          Map.entry("xml", List.of("", "")));

  private static final String XML =
      """
      <entity-mappings xmlns="https://jakarta.ee/xml/ns/persistence/orm" version="3.2">
        <entity class="library.Book">
          <attributes><basic name="year"><column name="c7"/></basic></attributes>
        </entity>
      </entity-mappings>
      """;

  private static final String SOURCE =
      """
      package library;

      import jakarta.persistence.*;
      import java.util.*;
      import org.hibernate.annotations.CacheConcurrencyStrategy;

      @MappedSuperclass
      class Work {
        /* inherited */
      }

      @Embeddable
      class Place {
        @Column(name = "c1") String aisle = "A";
        String shelf = "7";
      }

      @Embeddable
      class Review {
        @Column(name = "c2") String critic = "Scott";
        String verdict = "good";
      }

      @Entity
      class Series {
        @Id long id;
        @Column(columnDefinition = "numeric(12, 2)") Integer price = 20;
        @OneToMany @JoinColumn(name = "series", nullable = true) Set<Book> books;
      }

      @Entity
      @org.hibernate.annotations.Cache(usage = CacheConcurrencyStrategy.STRATEGY)
      @org.hibernate.annotations.NaturalIdCache /* entity */
      public class Book extends Work implements java.util.function.Consumer<String> {
        @Id long id;
        @Column(name = "c3") String author = "Austen";
        @Transient String blurb;
        /* field */
        /* converter */ String title = "Emma";
        @Column(name = "c5") String year = "1815";
        @Embedded Place place = new Place();
        enum Cover { PAPER, CLOTH }
        Cover cover = Cover.PAPER;
        @org.hibernate.annotations.NaturalId @Column(name = "c4") long prefix;
        @org.hibernate.annotations.NaturalId long suffix;

        @ElementCollection /* rows */
        @org.hibernate.annotations.Cache(usage = CacheConcurrencyStrategy.STRATEGY)
        List<Review> reviews = new ArrayList<>(List.of(new Review()));

        Book() {}

        public Book(long id) {
          this.id = id;
          prefix = id;
          suffix = -id;
        }

        /* method */

        @Entity(name = "Novel") @DiscriminatorValue("N")
        public static class Novel extends Book {
          /* subclass */
          String genre = "comedy";

          Novel() {}

          public Novel(long id) {
            super(id);
          }

          public String toString() {
            return genre.equals("comedy") ? super.toString() : genre;
          }
        }

        public static class Trimmed implements AttributeConverter<String, String> {
          public String convertToDatabaseColumn(String text) { return text.trim(); }
          public String convertToEntityAttribute(String text) { return text.trim(); }
        }

        public void accept(String newTitle) {
          title = newTitle;
        }

        public String toString() {
          Review review = reviews.get(0);
          return String.join(" ", title, author, place.aisle, place.shelf, review.critic, review.verdict);
        }
      }
      """;

  private static final String REST = " Austen A 7 Scott good";

  @TestKv Kv kv;

  /** The classes of each source. Compiling takes longer than all that a test does with them. */
  private static final Map<String, Path> COMPILED = new HashMap<>();

  @TempDir static Path directory;
  private final String database = "jdbc:h2:mem:" + UUID.randomUUID();
  private final List<Release> releases = new ArrayList<>();
  private String strategy = "READ_WRITE";
  private String option = "hibernate.show_sql=false";
  private String addedClass = "library.Book";
  private boolean hasIntegrator = true;
  private @Nullable CacheManager sharedManager;

  private final class Release implements AutoCloseable {
    final URLClassLoader loader;
    final Class<?> book;
    final CacheManager manager;
    final SessionFactory factory;

    Release(String change) throws Exception {
      String source = SOURCE.replace("STRATEGY", strategy);
      if (!change.isEmpty()) {
        source = source.replace(CHANGES.get(change).get(0), CHANGES.get(change).get(1));
      }
      Path classes = COMPILED.get(source);
      if (classes == null) {
        classes = compile(source);
        COMPILED.put(source, classes);
      }
      loader = new URLClassLoader(new URL[] {classes.toUri().toURL()}, getClass().getClassLoader());
      book = loader.loadClass("library.Book");
      Properties settings = new Properties();
      settings.put("quoin.kv", kv);
      settings.put("quoin.trusted-classes", "library.**,org.hibernate.**");
      ClassLoaderService services =
          new ClassLoaderServiceImpl(loader) {
            @Override
            public <S> Collection<S> loadJavaServices(Class<S> type) {
              return hasIntegrator || type != Integrator.class
                  ? super.loadJavaServices(type)
                  : List.of();
            }
          };
      Configuration configuration =
          new Configuration(
                  new BootstrapServiceRegistryBuilder().applyClassLoaderService(services).build())
              .addAnnotatedClasses(
                  book, loader.loadClass("library.Book$Novel"), loader.loadClass("library.Series"))
              .setProperty("hibernate.connection.url", database)
              .setProperty("hibernate.hbm2ddl.auto", "update")
              .setProperty("hibernate.generate_statistics", "true")
              .setProperty("hibernate.session.events.log", "false")
              .setProperty("hibernate.cache.region.factory_class", "jcache")
              .setProperty("hibernate.javax.cache.missing_cache_strategy", "create")
              .setProperty(option.split("=", 2)[0], option.split("=", 2)[1]);
      if (change.equals("xml")) {
        configuration.addInputStream(new ByteArrayInputStream(XML.getBytes(UTF_8)));
      }
      manager =
          sharedManager != null
              ? sharedManager
              : new QuoinCachingProvider().getCacheManager(null, loader, settings);
      configuration.getProperties().put("hibernate.javax.cache.cache_manager", manager);
      factory = configuration.buildSessionFactory();
      releases.add(this);
    }

    void add(long id) throws ReflectiveOperationException {
      Object added = loader.loadClass(addedClass).getConstructor(long.class).newInstance(id);
      factory.inTransaction(session -> session.persist(added));
    }

    String read() {
      return factory.fromTransaction(session -> session.find(book, 1L).toString());
    }

    /** Returns how many statements a read sends to the database. */
    long queriesToRead(String title) {
      factory.getStatistics().clear();
      assertThat(read()).isEqualTo(title + REST);
      return factory.getStatistics().getPrepareStatementCount();
    }

    @SuppressWarnings("unchecked") // The entity declares that type.
    void retitle(String title) {
      factory.inTransaction(session -> ((Consumer<String>) session.find(book, 1L)).accept(title));
    }

    /** Returns how many statements a cacheable query of an uncached entity needs. */
    long queriesToListSeries(String region) {
      factory.getStatistics().clear();
      Object series =
          factory.fromTransaction(session ->
              session
                  .createSelectionQuery("from Series", Object.class)
                  .setCacheable(true)
                  .setCacheRegion(region)
                  .getSingleResult());
      assertThat(series).extracting("price").hasToString("20");
      return factory.getStatistics().getPrepareStatementCount();
    }

    Object idOf(String property, long prefix) {
      return factory.fromTransaction(session ->
          session.getIdentifier(
              session.find(book, Map.of(property, prefix, "suffix", -prefix), KeyType.NATURAL)));
    }

    @Override
    public void close() throws IOException {
      factory.close();
      loader.close();
    }
  }

  private static Path compile(String source) throws IOException {
    Path classes = Files.createTempDirectory(directory, "release");
    Path file = Files.writeString(classes.resolve("Book.java"), source);
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-proc:none", "-d", classes.toString(), file.toString()))
        .isZero();
    return classes;
  }

  @AfterEach
  void close() throws IOException {
    for (Release release : releases) {
      release.close();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "added, READ_WRITE, hibernate.show_sql=false",
    "renamed, READ_WRITE, hibernate.show_sql=false",
    "mapped, READ_WRITE, hibernate.show_sql=false",
    "inherited, READ_WRITE, hibernate.show_sql=false",
    "embedded, READ_WRITE, hibernate.show_sql=false",
    "element, READ_WRITE, hibernate.show_sql=false",
    "joined, READ_WRITE, hibernate.show_sql=false",
    "subclass, READ_WRITE, hibernate.show_sql=false",
    "converted, READ_WRITE, hibernate.show_sql=false",
    "column, READ_WRITE, hibernate.show_sql=false",
    "restricted, READ_WRITE, hibernate.show_sql=false",
    "xml, READ_WRITE, hibernate.show_sql=false",
    "added, NONSTRICT_READ_WRITE, hibernate.show_sql=false",
    "element, NONSTRICT_READ_WRITE, hibernate.show_sql=false",
    "renamed, NONSTRICT_READ_WRITE, hibernate.cache.use_structured_entries=true",
    "element, NONSTRICT_READ_WRITE, hibernate.cache.keys_factory=simple"
  })
  void releasesWithDifferentMappingsReadRightValuesAndShareInvalidations(
      String change, String strategy, String option) throws Exception {
    this.strategy = strategy;
    this.option = option;
    addedClass = change.equals("subclass") ? "library.Book$Novel" : addedClass;
    Release first = new Release("");
    first.add(1);
    Release second = new Release(change);
    String title = "Emma";
    for (Release writer : List.of(second, first)) {
      for (Release reader : List.of(first, second, first)) {
        long queries = reader.queriesToRead(title);
        if (reader.equals(second)) {
          assertThat(queries)
              .as("queries after the other release has filled the cache")
              .isPositive();
        }
        assertThat(reader.queriesToRead(title)).isZero();
      }
      title += "!";
      writer.retitle(title);
    }
    assertThat(second.read()).isEqualTo(title + REST);
    first.factory.getCache().evictAllRegions();
    assertThat(first.queriesToRead(title)).isPositive();
  }

  @Test
  void cachedQueryIsSharedOnlyBetweenReleasesWithTheSameMappings() throws Exception {
    option = "hibernate.cache.use_query_cache=true";
    Release first = new Release("");
    first.factory.inTransaction(session ->
        session
            .createNativeMutationQuery("insert into Series (id, price) values (1, 20)")
            .executeUpdate());
    Release same = new Release("none");
    Release widened = new Release("widened");

    for (String region : List.of("default-query-results-region", "created-at-first-use")) {
      assertThat(first.queriesToListSeries(region)).isOne();
      assertThat(same.queriesToListSeries(region)).isZero();
      assertThat(widened.queriesToListSeries(region)).isOne();
      assertThat(widened.queriesToListSeries(region)).isZero();
      assertThat(first.queriesToListSeries(region)).isOne();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "constants, library.Book",
    "discriminator, library.Book$Novel",
    "softlyDeleted, library.Book",
    "selected, library.Book"
  })
  void releaseThatReadsTheRowsDifferentlyDoesNotTrustTheEntries(String change, String entity)
      throws Exception {
    option = "hibernate.hbm2ddl.auto=none";
    assertThat(shapeOf(entity, change)).isNotEqualTo(shapeOf(entity, ""));
    assertThat(shapeOf(entity, "none")).isEqualTo(shapeOf(entity, ""));
  }

  private String shapeOf(String entity, String change) throws Exception {
    QuoinCache<?, ?> region =
        (QuoinCache<?, ?>) new Release(change).manager.getCache("library.Book");
    return region.shapes().of(entity);
  }

  @Test
  void releaseWithTheSameMappingKeepsTheEntries() throws Exception {
    Release first = new Release("");
    first.add(1);
    assertThat(first.queriesToRead("Emma")).isPositive();
    assertThat(new Release("none").queriesToRead("Emma")).isZero();
  }

  @Test
  void withoutTheIntegratorOnlyTheWriterTrustsAnEntryAndOneWarningSaysSo() throws Exception {
    hasIntegrator = false;
    List<String> warnings = new CopyOnWriteArrayList<>();
    Logger log = Logger.getLogger(QuoinCache.class.getName());
    log.setFilter(record -> warnings.add(record.getMessage()));
    try {
      Release first = new Release("");
      first.add(1);
      assertThat(first.queriesToRead("Emma")).isPositive();
      assertThat(first.queriesToRead("Emma")).isZero();
      assertThat(warnings).singleElement().asString().contains("has not reported the mapping");

      Release second = new Release("");
      assertThat(second.queriesToRead("Emma")).isEqualTo(2);
      first.retitle("Persuasion");
      assertThat(second.read()).isEqualTo("Persuasion" + REST);
    } finally {
      log.setFilter(null);
    }
  }

  @Test
  void sessionFactoriesThatShareAManagerAndMapAnEntityDifferentlyReadNoEntry() throws Exception {
    Release first = new Release("");
    first.add(1);
    sharedManager = first.manager;
    Release second = new Release("added");
    for (Release reader : List.of(first, second, second, first)) {
      assertThat(reader.queriesToRead("Emma")).isPositive();
    }
  }

  @Test
  void naturalIdWhosePropertiesChangeOrderFindsItsOwnRow() throws Exception {
    Release first = new Release("");
    first.add(1);
    first.add(-1);
    assertThat(first.idOf("prefix", 1)).isEqualTo(1L);
    assertThat(first.idOf("prefix", -1)).isEqualTo(-1L);
    assertThat(new Release("natural").idOf("zone", 1)).isEqualTo(1L);
  }

  @Test
  void transactionThatBeganBeforeAnotherReleasesUpdateDoesNotCacheTheOldRow() throws Exception {
    option = "hibernate.connection.isolation=" + Connection.TRANSACTION_SERIALIZABLE;
    Release first = new Release("");
    first.add(1);
    Release second = new Release("added");
    try (Session slow = first.factory.openSession()) {
      slow.beginTransaction();
      assertThat(slow.createQuery("select title from Book", String.class).list()).contains("Emma");
      second.retitle("Persuasion");
      assertThat(slow.find(first.book, 1L)).hasToString("Emma" + REST);
      slow.getTransaction().commit();
    }
    assertThat(first.read()).isEqualTo("Persuasion" + REST);
  }

  @ParameterizedTest
  @CsvSource({"READ_WRITE", "NONSTRICT_READ_WRITE"})
  void entryWithoutAShapeIsAMissAndIsReplaced(String strategy) throws Exception {
    this.strategy = strategy;
    Release release = new Release("");
    release.add(1);
    assertThat(release.read()).isEqualTo("Emma" + REST);
    SerializationCodec codec = SerializationCodec.of(release.loader, List.of("*"), "setting");
    EntityShapes shapes = new EntityShapes(new EntityShapes.Shared());
    for (String name : List.of("library.Book", "library.Book.reviews")) {
      QuoinCache<?, ?> region = (QuoinCache<?, ?>) release.manager.getCache(name);
      shapes.addAll(Map.of(name, region.shapes().of(name)));
    }
    HibernateEntries values = new HibernateEntries("", codec, shapes);
    Keyspace keyspace = kv.keyspace("jcache");
    for (Entry entry : keyspace.scan(Scan.all()).entries()) {
      Stored stored = Stored.decode(entry.value());
      if (stored.value() != null) {
        Bytes plain = codec.encode(values.decode(stored.value()));
        keyspace.put(entry.key(), new Stored(0, 0, stored.key(), plain).encode());
      }
    }
    assertThat(release.queriesToRead("Emma")).isEqualTo(2);
    assertThat(release.queriesToRead("Emma")).isZero();
  }

  @Test
  void readerThatKnowsNoShapesFindsALockInAReadWriteRegion() throws Exception {
    Release release = new Release("");
    release.add(1);
    SerializationCodec codec = SerializationCodec.of(release.loader, List.of("*"), "setting");
    assertThat(kv.keyspace("jcache").scan(Scan.all()).entries())
        .isNotEmpty()
        .extracting(entry -> codec.decode(Stored.decode(entry.value()).value()))
        .hasOnlyElementsOfType(SoftLock.class);
  }
}
