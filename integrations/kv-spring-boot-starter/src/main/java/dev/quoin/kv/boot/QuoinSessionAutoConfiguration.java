package dev.quoin.kv.boot;

import dev.quoin.kv.Codec;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.boot.session.QuoinSessionRepository;
import java.time.temporal.ChronoUnit;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.session.SessionIdGenerator;
import org.springframework.session.SessionRepository;
import org.springframework.session.UuidSessionIdGenerator;
import org.springframework.session.config.annotation.web.http.EnableSpringHttpSession;
import org.springframework.util.ClassUtils;

/**
 * Stores the sessions of a servlet application in Quoin, if Spring Session is present without
 * another store. A {@code Codec<Object>} bean named {@code quoinSessionCodec} replaces Java
 * serialization.
 */
@AutoConfiguration(
    after = QuoinAutoConfiguration.class,
    beforeName = QuoinSessionAutoConfiguration.BOOT_SESSIONS)
@ConditionalOnClass(SessionRepository.class)
@ConditionalOnMissingClass({
  "org.springframework.session.data.redis.RedisSessionRepository",
  "org.springframework.session.jdbc.JdbcIndexedSessionRepository",
  "org.springframework.session.data.mongo.MongoIndexedSessionRepository",
  "org.springframework.session.hazelcast.HazelcastIndexedSessionRepository"
})
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
@ConditionalOnBean(Kv.class)
@ConditionalOnMissingBean(SessionRepository.class)
@ConditionalOnProperty(name = "quoin.session.enabled", matchIfMissing = true)
@EnableSpringHttpSession
public final class QuoinSessionAutoConfiguration {
  static final String BOOT_SESSIONS =
      "org.springframework.boot.session.autoconfigure.SessionAutoConfiguration";

  QuoinSessionAutoConfiguration() {}

  @Bean
  QuoinSessionRepository sessionRepository(
      Kv kv,
      QuoinProperties properties,
      @Qualifier("quoinSessionCodec") ObjectProvider<Codec<Object>> codec,
      ObjectProvider<SessionIdGenerator> ids,
      ApplicationContext context) {
    if (!ClassUtils.isPresent(BOOT_SESSIONS, context.getClassLoader())) {
      throw new StartupException(
          "Spring Session is present without Spring Boot's support for it, so the session cookie would ignore settings such as server.servlet.session.cookie.secure.",
          "Add org.springframework.boot:spring-boot-session, or set quoin.session.enabled=false.",
          null);
    }
    Environment environment = context.getEnvironment();
    Keyspaces keyspaces = Keyspaces.of(kv, environment);
    Keyspace keyspace = keyspaces.spread("quoin.session.keyspace", properties.session().keyspace());
    keyspaces.checkUnbounded("quoin.session.keyspace", keyspace.name());
    String timeout =
        environment.getProperty(
            "spring.session.timeout",
            environment.getProperty("server.servlet.session.timeout", "30m"));
    return new QuoinSessionRepository(
        kv,
        keyspace.name(),
        codec.getIfAvailable(() -> Codecs.serialization(context, properties)),
        DurationStyle.detectAndParse(timeout.strip(), ChronoUnit.SECONDS),
        ids.getIfAvailable(UuidSessionIdGenerator::getInstance));
  }
}
