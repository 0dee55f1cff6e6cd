package dev.quoin.kv.spring.upgrade;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Serializable;
import java.nio.charset.StandardCharsets;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.locks.Lock;
import javax.cache.Cache;
import javax.cache.Caching;
import javax.cache.configuration.MutableConfiguration;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ApplicationContext;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.session.Session;
import org.springframework.session.SessionRepository;

/**
 * An application with caches, sessions, locks and JCache that uses no class of Quoin, and so runs
 * on the jars of any release. It executes one command per line of its input.
 */
public final class Library {
  public static final String REPLY = "reply: ";

  record Book(String title, LocalDate due, List<Long> readers) implements Serializable {}

  /** A key that stores its hash code, which is the same in every process. */
  static final class Pass implements Serializable {
    private static final long serialVersionUID = 1;
    private final DayOfWeek day = DayOfWeek.MONDAY;
    private final int hash = day.name().hashCode();

    @Override
    public int hashCode() {
      return hash;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Pass;
    }
  }

  /** A key that computes its hash code on first use. */
  static final class Shelf implements Serializable {
    private static final long serialVersionUID = 1;
    private final long account = 4711;
    private final List<String> names = List.of("fiction");
    private int hash;

    @Override
    public int hashCode() {
      if (hash == 0) {
        hash = Long.hashCode(account) * names.size();
      }
      return hash;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Shelf;
    }
  }

  private final org.springframework.cache.Cache books;
  private final SessionRepository<Session> sessions;
  private final LockRegistry<?> locks;
  private final Cache<Object, Object> loans;

  @SuppressWarnings("unchecked") // The repository accepts the sessions that it has created.
  private Library(ApplicationContext context) {
    books = context.getBean(CacheManager.class).getCache("books");
    sessions = context.getBean(SessionRepository.class);
    locks = context.getBean(LockRegistry.class);
    Properties properties = new Properties();
    properties.put("quoin.endpoints", context.getEnvironment().getProperty("quoin.endpoints"));
    properties.put("quoin.trusted-classes", getClass().getPackageName() + ".*");
    loans =
        Caching.getCachingProvider()
            .getCacheManager(null, null, properties)
            .createCache("loans", new MutableConfiguration<>());
  }

  public static void main(String[] arguments) throws IOException {
    // The web server would keep the process alive after a failure.
    Thread.currentThread()
        .setUncaughtExceptionHandler((thread, failure) -> {
          System.getLogger("library").log(System.Logger.Level.ERROR, "failed", failure);
          System.exit(1);
        });
    Library library = new Library(SpringApplication.run(Configuration.class, arguments));
    var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      String[] words = line.split(" ");
      System.out.println(REPLY + library.execute(words[0], words[1], words[words.length - 1]));
    }
  }

  @EnableAutoConfiguration
  @EnableCaching
  static class Configuration {}

  private Object execute(String command, String name, String title) {
    Book book = new Book(title, LocalDate.of(2031, 3, 4), List.of(1L));
    switch (command) {
      case "cache" -> books.put(key(name), book);
      case "cached" -> {
        return title(books.get(key(name), Book.class));
      }
      case "lend" -> loans.put(key(name), book);
      case "lent" -> {
        return title(loans.get(key(name)));
      }
      case "lend-if-free" -> {
        return loans.putIfAbsent(key(name), book);
      }
      case "return" -> loans.remove(key(name));
      case "log-in" -> {
        Session session = sessions.createSession();
        // A saved session must not time out.
        session.setMaxInactiveInterval(Duration.ofSeconds(Integer.MAX_VALUE));
        session.setAttribute("book", book);
        sessions.save(session);
        return session.getId();
      }
      case "session" -> {
        return title(Objects.requireNonNull(sessions.findById(name)).getAttribute("book"));
      }
      case "lock" -> {
        return lock(name).tryLock();
      }
      case "unlock" -> lock(name).unlock();
      default -> throw new IllegalArgumentException("unknown command " + command);
    }
    return "done";
  }

  private Lock lock(String name) {
    return locks.obtain(key(name));
  }

  private static String title(Object book) {
    return book == null ? "none" : ((Book) book).title();
  }

  private static Object key(String name) {
    return switch (name) {
      case "pass" -> new Pass();
      case "shelf" -> new Shelf();
      case "list" -> List.of(1L, DayOfWeek.MONDAY);
      default -> name;
    };
  }
}
