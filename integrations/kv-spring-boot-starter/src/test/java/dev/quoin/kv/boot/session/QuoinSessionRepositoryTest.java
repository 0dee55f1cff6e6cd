package dev.quoin.kv.boot.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.opener.serialization.SerializationCodec;
import dev.quoin.kv.spi.storage.ForwardingStorageEngine;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.testkit.TestKv;
import java.io.Serializable;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.UuidSessionIdGenerator;
import org.springframework.web.context.request.DestructionCallbackBindingListener;
import org.springframework.web.context.request.ServletRequestAttributes;

final class QuoinSessionRepositoryTest {
  private static final String PRINCIPAL =
      FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME;

  @TestKv Kv kv;
  private QuoinSessionRepository sessions;

  @BeforeEach
  void open() {
    sessions = repository(kv);
  }

  private QuoinSessionRepository repository(Kv store) {
    return new QuoinSessionRepository(
        store,
        "sessions",
        SerializationCodec.of(
            getClass().getClassLoader(), List.of(User.class.getName()), "setting"),
        Duration.ofMinutes(30),
        UuidSessionIdGenerator.getInstance());
  }

  private QuoinSession saved(String name, Object value) {
    QuoinSession session = sessions.createSession();
    session.setAttribute(name, value);
    sessions.save(session);
    return session;
  }

  @Test
  void concurrentSessionSavesLoseNoAttribute() {
    String id = saved("old", 1).getId();
    List<QuoinSession> views = Stream.generate(() -> sessions.findById(id)).limit(8).toList();
    views.get(0).removeAttribute("old");
    views.get(1).setMaxInactiveInterval(Duration.ofSeconds(-1));
    IntStream.range(0, 8)
        .mapToObj(i ->
            CompletableFuture.runAsync(
                () -> {
                  views.get(i).setAttribute("a" + i, i);
                  sessions.save(views.get(i));
                },
                task -> new Thread(task).start()))
        .toList()
        .forEach(CompletableFuture::join);
    QuoinSession merged = sessions.findById(id);
    assertThat(merged.getAttributeNames()).hasSize(8).doesNotContain("old");
    assertThat(merged.<Integer>getAttribute("a7")).isEqualTo(7);
    assertThat(merged.getMaxInactiveInterval()).isNegative();
  }

  @Test
  void requestThatOnlyReadsItsSessionNeedsNoSync(@TempDir Path directory) {
    AtomicInteger syncs = new AtomicInteger();
    try (Kv durable =
        EmbeddedKv.open(
            new ForwardingStorageEngine(MmapEngine.open(MmapOptions.at(directory))) {
              @Override
              public void sync() {
                syncs.incrementAndGet();
                super.sync();
              }
            })) {
      sessions = repository(durable);
      String id = saved(PRINCIPAL, "alice").getId();
      QuoinSession reader = sessions.findById(id);
      QuoinSession writer = sessions.findById(id);
      writer.setAttribute("cart", 1);
      sessions.save(writer);
      assertThat(syncs.getAndSet(0)).isPositive();

      Instant accessed = reader.getLastAccessedTime().plusSeconds(1);
      reader.setLastAccessedTime(accessed);
      sessions.save(reader);
      sessions.save(reader);

      assertThat(syncs).hasValue(0);
      assertThat(sessions.findById(id).getLastAccessedTime()).isEqualTo(accessed);
      assertThat(sessions.findById(id).<Integer>getAttribute("cart")).isEqualTo(1);

      sessions.deleteById(id);
      reader.setLastAccessedTime(accessed.plusSeconds(1));
      sessions.save(reader);
      assertThat(sessions.findById(id)).isNull();
    }
  }

  @Test
  void savingADeletedHttpSessionDoesNotRecreateIt() {
    QuoinSession session = saved(PRINCIPAL, "alice");
    sessions.deleteById(session.getId());
    session.setAttribute("a", 1);
    sessions.save(session);
    session.changeSessionId();
    sessions.save(session);
    assertThat(kv.keyspace("sessions").count(KeyRange.all())).isZero();
  }

  @Test
  void findByPrincipalNameReflectsAChangedSessionIdOrUserName() {
    QuoinSession session = saved(PRINCIPAL, "alice");
    String other = saved(PRINCIPAL, "alice").getId();
    String first = session.getId();
    String second = session.changeSessionId();
    sessions.save(session);
    assertThat(sessions.findById(first)).isNull();
    assertThat(sessions.findByPrincipalName("alice")).containsOnlyKeys(second, other);
    session.setAttribute(PRINCIPAL, "bob");
    sessions.save(session);
    assertThat(sessions.findByPrincipalName("alice")).containsOnlyKeys(other);
    assertThat(sessions.findByPrincipalName("bob")).containsOnlyKeys(second);
    assertThat(sessions.findByIndexNameAndIndexValue("other", "bob")).isEmpty();
    assertThat(kv.keyspace("sessions").count(KeyRange.all())).isEqualTo(4);
  }

  @Test
  void inactiveSessionExpiresFromTheStore() throws Exception {
    QuoinSession session = saved("a", 1);
    session.setLastAccessedTime(session.getCreationTime());
    session.setMaxInactiveInterval(Duration.ofMillis(50));
    sessions.save(session);
    Awaits.until(() -> kv.keyspace("sessions").count(KeyRange.all()) == 0);
    assertThat(sessions.findById(session.getId())).isNull();
  }

  @Test
  void findByIdReturnsNullForMalformedSessionIds() {
    assertThat(Stream.of("", "x".repeat(4_000), "\uD800").map(sessions::findById))
        .containsOnlyNulls();
  }

  @Test
  void deleteByIdDeletesAnHttpSessionWhoseIdWasChangedButNotYetSaved() {
    QuoinSession session = saved("a", 1);
    sessions.deleteById(session.changeSessionId());
    assertThat(kv.keyspace("sessions").count(KeyRange.all())).isZero();
  }

  private static final class DriverException extends Exception {
    private static final long serialVersionUID = 1;
  }

  @Test
  void sessionSaveFailsOnAnUnserializableAttributeButOmitsAnUnserializableException() {
    assertThat(
            sessions
                .findById(
                    saved("failure", new IllegalStateException(new DriverException())).getId())
                .getAttributeNames())
        .isEmpty();
    assertThatThrownBy(() -> saved("cart", new Object())).isInstanceOf(KvException.class);
  }

  static class Principal {
    boolean isBlocked;
  }

  static final class User extends Principal implements Serializable {
    private static final long serialVersionUID = 1;
  }

  @Test
  void attributeKeepsTheFieldsOfASuperclassThatIsNotSerializable() {
    User user = new User();
    user.isBlocked = true;
    User read = sessions.findById(saved("user", user).getId()).getAttribute("user");
    assertThat(read.isBlocked).isTrue();
  }

  @Test
  void warningEscapesControlCharactersInTheNameOfAnAttribute() {
    List<String> warnings = new ArrayList<>();
    Logger log = Logger.getLogger(QuoinSession.class.getName());
    log.setFilter(entry -> !warnings.add(entry.getMessage()));
    try {
      saved("a\nb", new DriverException());
    } finally {
      log.setFilter(null);
    }
    assertThat(warnings).singleElement().asString().contains("x0ab").doesNotContain("\n");
  }

  @Test
  void aSessionScopedBeanIsStoredWithoutItsDestructionCallback() {
    QuoinSession session = saved("cart", 1);
    session.setAttribute(
        ServletRequestAttributes.DESTRUCTION_CALLBACK_NAME_PREFIX + "cart",
        new DestructionCallbackBindingListener(() -> {}));
    sessions.save(session);
    assertThat(sessions.findById(session.getId()).getAttributeNames()).containsExactly("cart");
  }
}
