package dev.quoin.kv.boot;

import dev.quoin.kv.Codec;
import dev.quoin.kv.opener.serialization.ClassPatterns;
import dev.quoin.kv.opener.serialization.SerializationCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.context.ApplicationContext;

/** Creates the codecs of the caches and sessions, which trust the application's own packages. */
final class Codecs {
  private static final String TRUSTED_CLASSES = "quoin.serialization.trusted-classes";

  /** The libraries' classes that applications commonly cache or put into a session. */
  private static final List<String> LIBRARY_VALUES =
      List.of(
          "org.springframework.security.**",
          "org.springframework.data.domain.*",
          "org.springframework.http.*",
          "org.springframework.util.*",
          "org.springframework.validation.**",
          "org.springframework.cache.interceptor.SimpleKey",
          "org.springframework.cache.support.NullValue",
          "org.springframework.context.support.DefaultMessageSourceResolvable",
          "org.springframework.web.servlet.FlashMap",
          "org.springframework.web.util.HttpSessionMutexListener$Mutex",
          "org.hibernate.collection.spi.*",
          "com.nimbusds.jose.shaded.gson.internal.*",
          "com.nimbusds.oauth2.sdk.util.OrderedJSONObject",
          "net.minidev.json.JSONArray",
          "net.minidev.json.JSONObject",
          "jakarta.servlet.http.Cookie",
          "java.net.URL");

  private static final List<String> PAGES =
      Stream.of("PageImpl", "SliceImpl", "PageRequest", "Unpaged", "Sort", "Sort$*")
          .map(name -> "org.springframework.data.domain." + name)
          .toList();

  private Codecs() {}

  static SerializationCodec serialization(ApplicationContext context, QuoinProperties properties) {
    return SerializationCodec.of(
        Objects.requireNonNull(context.getClassLoader()),
        serializable(context, properties),
        TRUSTED_CLASSES);
  }

  /** Trusts few classes of libraries: JSON can instantiate more than the serializable ones. */
  static Codec<Object> json(ApplicationContext context, QuoinProperties properties) {
    List<String> patterns = own(context, properties);
    patterns.addAll(PAGES);
    return JsonLoader.codec(
        Objects.requireNonNull(context.getClassLoader()),
        ClassPatterns.allowing(patterns),
        TRUSTED_CLASSES);
  }

  /** Returns the patterns of the classes that Java serialization trusts. */
  static List<String> serializable(ApplicationContext context, QuoinProperties properties) {
    List<String> patterns = own(context, properties);
    patterns.addAll(LIBRARY_VALUES);
    return patterns;
  }

  private static List<String> own(ApplicationContext context, QuoinProperties properties) {
    List<String> patterns = new ArrayList<>(properties.serialization().trustedClasses());
    try {
      var _ = ClassPatterns.allowing(patterns);
    } catch (IllegalArgumentException e) {
      throw new StartupException(
          TRUSTED_CLASSES + " is malformed: " + e.getMessage(),
          "List class names, or patterns such as com.example.**.",
          e);
    }
    if (AutoConfigurationPackages.has(context.getAutowireCapableBeanFactory())) {
      AutoConfigurationPackages.get(context.getAutowireCapableBeanFactory())
          .forEach(name -> patterns.add(name + ".**"));
    }
    return patterns;
  }
}
