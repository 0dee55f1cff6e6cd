package dev.quoin.kv.testkit;

import dev.quoin.kv.Kv;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.core.EmbeddedOptions;
import dev.quoin.kv.internal.engine.TemporaryDirectory;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.storage.mmap.MmapEngine;
import dev.quoin.kv.storage.mmap.MmapEngineFactory;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.storage.mmap.log.MmapLogFactory;
import java.lang.reflect.Field;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.ModifierSupport;

/** Implements {@link TestKv}. */
final class TestKvExtension implements ParameterResolver, BeforeAllCallback, BeforeEachCallback {
  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.isAnnotated(TestKv.class);
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return resolve(
        parameter.getParameter().getType(),
        parameter.findAnnotation(TestKv.class).orElseThrow(),
        context);
  }

  @Override
  public void beforeAll(ExtensionContext context) throws IllegalAccessException {
    inject(context.getRequiredTestClass(), null, context);
  }

  @Override
  public void beforeEach(ExtensionContext context) throws IllegalAccessException {
    for (Object instance : context.getRequiredTestInstances().getAllInstances()) {
      inject(instance.getClass(), instance, context);
    }
  }

  /** Sets the fields of an instance, or the static fields if it is null. */
  private static void inject(Class<?> type, @Nullable Object instance, ExtensionContext context)
      throws IllegalAccessException {
    for (Field field :
        AnnotationSupport.findAnnotatedFields(
            type, TestKv.class, field -> ModifierSupport.isStatic(field) == (instance == null))) {
      field.setAccessible(true);
      field.set(
          instance,
          resolve(
              field.getType(),
              AnnotationSupport.findAnnotation(field, TestKv.class).orElseThrow(),
              context));
    }
  }

  private static Object resolve(Class<?> type, TestKv options, ExtensionContext context) {
    // The namespace is per context, because a test would otherwise inherit the store of its class.
    ExtensionContext.Store store =
        context.getStore(
            ExtensionContext.Namespace.create(TestKvExtension.class, context.getUniqueId()));
    Stores stores = store.get(Stores.class, Stores.class);
    if (stores == null) {
      stores = new Stores();
      store.put(Stores.class, stores);
    }
    if (type == TestCluster.class) {
      return stores.cluster();
    } else if (type == Kv.class) {
      return options.cluster() ? stores.client() : stores.embedded();
    }
    throw new ExtensionConfigurationException(
        "@TestKv cannot inject a " + type.getName() + "; declare a Kv or a TestCluster");
  }

  /** The stores of one test or class. */
  private static final class Stores implements AutoCloseable {
    private @Nullable TemporaryDirectory directory;
    private @Nullable Kv embedded;
    private @Nullable TestCluster cluster;
    private @Nullable Kv client;

    Kv embedded() {
      if (embedded == null) {
        directory = TemporaryDirectory.create("quoin-test");
        // The directory does not outlast the test, so syncs would only slow it down.
        embedded =
            EmbeddedKv.open(
                MmapEngine.open(MmapOptions.at(directory.path())),
                EmbeddedOptions.defaults().durability(Durability.BUFFERED));
      }
      return embedded;
    }

    TestCluster cluster() {
      if (cluster == null) {
        cluster =
            TestCluster.start(TestClusterOptions.of(new MmapEngineFactory(), new MmapLogFactory()));
      }
      return cluster;
    }

    Kv client() {
      if (client == null) {
        client = cluster().client();
      }
      return client;
    }

    @Override
    public void close() {
      try (TemporaryDirectory files = directory;
          TestCluster nodes = cluster;
          Kv remote = client;
          Kv local = embedded) {
        // Closes those that were opened, in reverse order.
      }
    }
  }
}
