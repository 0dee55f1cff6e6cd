package dev.quoin.kv.jcache;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.Scan;
import dev.quoin.kv.jcache.StoredEntries.Stored;
import dev.quoin.kv.opener.serialization.SerializationCodec;
import dev.quoin.kv.testkit.TestKv;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import java.util.function.Consumer;
import javax.tools.ToolProvider;
import org.hibernate.KeyType;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.boot.registry.BootstrapServiceRegistryBuilder;
import org.hibernate.cache.spi.access.SoftLock;
import org.hibernate.cfg.Configuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs releases of a Hibernate application on one database and one store. */
final class HibernateTest {
  /** The edits of the entity's source that releases make. */
  private static final Map<String, List<String>> CHANGES =
      Map.of(
          "none", List.of("/* method */", "void unrelated() {}"),
          "added", List.of("/* field */", "String barcode = \"none\";"),
          "renamed", List.of("author", "writer"),
          "mapped", List.of("@Transient String blurb", "String blurb"),
          "inherited", List.of("/* inherited */", "String agent = \"none\";"),
          "embedded", List.of("aisle", "walkway"),
          "element", List.of("critic", "writer"),
          "natural", List.of("prefix", "zone"));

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
      @org.hibernate.annotations.Cache(usage = CacheConcurrencyStrategy.STRATEGY)
      @org.hibernate.annotations.NaturalIdCache
      public class Book extends Work implements java.util.function.Consumer<String> {
        @Id long id;
        @Column(name = "c3") String author = "Austen";
        @Transient String blurb;
        /* field */
        String title = "Emma";
        @Embedded Place place = new Place();
        @org.hibernate.annotations.NaturalId @Column(name = "c4") long prefix;
        @org.hibernate.annotations.NaturalId long suffix;

        @ElementCollection
        @org.hibernate.annotations.Cache(usage = CacheConcurrencyStrategy.STRATEGY)
        List<Review> reviews = new ArrayList<>(List.of(new Review()));

        Book() {}

        public Book(long id) {
          this.id = id;
          prefix = id;
          suffix = -id;
        }

        /* method */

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
  @TempDir Path directory;
  private final String database = "jdbc:h2:mem:" + UUID.randomUUID();
  private final List<Release> releases = new ArrayList<>();
  private String strategy = "READ_WRITE";
  private String option = "hibernate.show_sql=false";

  private final class Release implements AutoCloseable {
    final URLClassLoader loader;
    final Class<?> book;
    final SessionFactory factory;

    Release(String change) throws Exception {
      Path classes = Files.createTempDirectory(directory, "release");
      String source = SOURCE.replace("STRATEGY", strategy);
      if (!change.isEmpty()) {
        source = source.replace(CHANGES.get(change).get(0), CHANGES.get(change).get(1));
      }
      Path file = Files.writeString(classes.resolve("Book.java"), source);
      assertThat(
              ToolProvider.getSystemJavaCompiler()
                  .run(null, null, null, "-proc:none", "-d", classes.toString(), file.toString()))
          .isZero();
      loader = new URLClassLoader(new URL[] {classes.toUri().toURL()}, getClass().getClassLoader());
      book = loader.loadClass("library.Book");
      Properties settings = new Properties();
      settings.put("quoin.kv", kv);
      settings.put("quoin.trusted-classes", "library.**,org.hibernate.**");
      Configuration configuration =
          new Configuration(new BootstrapServiceRegistryBuilder().applyClassLoader(loader).build())
              .addAnnotatedClass(book)
              .setProperty("hibernate.connection.url", database)
              .setProperty("hibernate.hbm2ddl.auto", "update")
              .setProperty("hibernate.generate_statistics", "true")
              .setProperty("hibernate.session.events.log", "false")
              .setProperty("hibernate.cache.region.factory_class", "jcache")
              .setProperty("hibernate.javax.cache.missing_cache_strategy", "create")
              .setProperty(option.split("=", 2)[0], option.split("=", 2)[1]);
      configuration
          .getProperties()
          .put(
              "hibernate.javax.cache.cache_manager",
              new QuoinCachingProvider().getCacheManager(null, loader, settings));
      factory = configuration.buildSessionFactory();
      releases.add(this);
    }

    void add(long id) throws ReflectiveOperationException {
      Object added = book.getConstructor(long.class).newInstance(id);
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
    "added, NONSTRICT_READ_WRITE, hibernate.show_sql=false",
    "element, NONSTRICT_READ_WRITE, hibernate.show_sql=false",
    "renamed, NONSTRICT_READ_WRITE, hibernate.cache.use_structured_entries=true",
    "element, NONSTRICT_READ_WRITE, hibernate.cache.keys_factory=simple"
  })
  void releasesWithDifferentMappingsReadRightValuesAndShareInvalidations(
      String change, String strategy, String option) throws Exception {
    this.strategy = strategy;
    this.option = option;
    Release first = new Release("");
    first.add(1);
    Release second = new Release(change);
    String title = "Emma";
    for (Release writer : List.of(second, first)) {
      for (Release reader : List.of(first, second, first)) {
        assertThat(reader.read()).isEqualTo(title + REST);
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
  void releaseWithTheSameMappingKeepsTheEntries() throws Exception {
    Release first = new Release("");
    first.add(1);
    assertThat(first.queriesToRead("Emma")).isPositive();
    assertThat(new Release("none").queriesToRead("Emma")).isZero();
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
    HibernateEntries values = new HibernateEntries("", codec, release.loader);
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
