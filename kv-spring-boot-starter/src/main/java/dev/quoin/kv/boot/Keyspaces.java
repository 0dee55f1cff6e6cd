package dev.quoin.kv.boot;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.spi.codec.SerializationCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.context.ApplicationContext;

/** Prepares the keyspaces and codecs of the caches and sessions. */
final class Keyspaces {
  private static final String TRUSTED_CLASSES = "quoin.serialization.trusted-classes";

  /** The framework's classes that applications commonly cache or put into a session. */
  private static final List<String> SPRING_VALUES =
      List.of(
          "org.springframework.security.**",
          "org.springframework.data.domain.*",
          "org.springframework.http.*",
          "org.springframework.util.*",
          "org.springframework.validation.**",
          "org.springframework.context.support.DefaultMessageSourceResolvable",
          "org.springframework.web.servlet.FlashMap",
          "com.nimbusds.jose.shaded.gson.internal.*",
          "jakarta.servlet.http.Cookie",
          "java.net.URL");

  /** A key that is never written, for checking the permissions at startup. */
  private static final Bytes PROBE = Bytes.utf8("probe");

  private Keyspaces() {}

  /**
   * Returns a keyspace. In a cluster, first tries to create it with its keys spread over all
   * shards.
   */
  static Keyspace spread(Kv kv, QuoinProperties properties, String property, String name) {
    Keyspace keyspace = named(kv, property, name);
    if (kv instanceof KvClient client && properties.connectAtStartup()) {
      try {
        client.admin().trySpreadKeyspace(name);
        var unusedRead = keyspace.get(PROBE);
        var unusedWrite = keyspace.delete(PROBE);
      } catch (KvException e) {
        throw new StartupException(
            "Cannot use the keyspace %s: %s".formatted(name, e.getMessage()),
            e.code() == ErrorCode.FORBIDDEN
                ? "Grant the user read and write permission on it, or change " + property + "."
                : "Check the cluster with 'kv status', or set quoin.connect-at-startup=false.",
            e);
      }
    }
    return keyspace;
  }

  static Keyspace named(Kv kv, String property, String name) {
    try {
      return kv.keyspace(name);
    } catch (KvException e) {
      throw new StartupException(
          property + " is invalid: " + e.getMessage(), "Choose another name.", e);
    }
  }

  /** Returns Java serialization that trusts the application's own packages. */
  static Codec<Object> serialization(ApplicationContext context, QuoinProperties properties) {
    List<String> patterns = new ArrayList<>(properties.serialization().trustedClasses());
    if (AutoConfigurationPackages.has(context.getAutowireCapableBeanFactory())) {
      AutoConfigurationPackages.get(context.getAutowireCapableBeanFactory())
          .forEach(name -> patterns.add(name + ".**"));
    }
    patterns.addAll(SPRING_VALUES);
    try {
      return SerializationCodec.of(
          Objects.requireNonNull(context.getClassLoader()), patterns, TRUSTED_CLASSES);
    } catch (IllegalArgumentException e) {
      throw new StartupException(
          TRUSTED_CLASSES + " is malformed: " + e.getMessage(),
          "List class names, or patterns such as com.example.**.",
          e);
    }
  }
}
