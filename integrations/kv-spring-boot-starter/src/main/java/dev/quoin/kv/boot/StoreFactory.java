package dev.quoin.kv.boot;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.client.KvClientBuilder;
import dev.quoin.kv.opener.SharedStore;
import dev.quoin.kv.opener.StoreOpener;
import dev.quoin.kv.spi.runtime.Closers;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.tls.Tls;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.util.ClassUtils;

/** Opens the store that the properties select. Reports failures as {@link StartupException}s. */
record StoreFactory(
    QuoinProperties properties,
    MemberProperties member,
    ServeProperties serve,
    StoreOpener opener,
    StoreObserver observer,
    Consumer<KvClientBuilder> breakers,
    @Nullable SslBundles bundles,
    @Nullable ClassLoader loader) {
  private static final String MEMBER_CLASS = "dev.quoin.kv.member.KvMember";
  private static final String NODE_CLASS = "dev.quoin.kv.server.Node";

  /** A store, the action that ends this context's use of it, and its member if it has one. */
  record Opened(Kv kv, Runnable release, @Nullable Membership membership) implements AutoCloseable {
    @Override
    public void close() {
      release.run();
    }
  }

  Opened open(@Nullable QuoinConnectionDetails details) {
    if (details != null) {
      return connect(details.getEndpoints());
    } else if (member.isSet()) {
      return join();
    }
    List<String> endpoints = properties.endpoints();
    String data = Objects.requireNonNullElse(properties.data(), "");
    if (endpoints.isEmpty() == data.isBlank()) {
      throw new StartupException(
          data.isBlank()
              ? "Neither quoin.endpoints nor quoin.data is set."
              : "Both quoin.endpoints and quoin.data are set.",
          "Set quoin.endpoints=host:port to use a node or a cluster, quoin.data=DIRECTORY to embed a store, or quoin.member.* to form a cluster with other instances. A profile can unset the other one by giving it an empty value.",
          null);
    }
    return data.isBlank() ? connect(endpoints) : embed(data.strip());
  }

  private Opened embed(String data) {
    if (serve.enabled() && !ClassUtils.isPresent(NODE_CLASS, loader)) {
      throw new StartupException(
          "quoin.serve.enabled is true, but kv-server is not on the class path.",
          "Add the dependency dev.quoin:kv-server, or remove the property.",
          null);
    }
    try {
      SharedStore shared =
          SharedStore.open(opener, Path.of(data), properties.engineSettings(), loader);
      return use(shared, data);
    } catch (KvException | InvalidPathException e) {
      throw new StartupException(
          "Cannot open the embedded store in %s: %s".formatted(data, e.getMessage()),
          e instanceof KvException known && known.code() == ErrorCode.IN_USE
              ? "Stop the other instance, or give each process its own quoin.data. Instances that share data need quoin.endpoints, and either a node or quoin.serve.enabled=true in the instance that has the store."
              : "Check quoin.data, quoin.engine and quoin.engine-settings.",
          e);
    }
  }

  private Opened use(SharedStore shared, String data) {
    Closers closers = new Closers();
    closers.add(shared::close);
    try {
      closers.add(observer.opened(shared.store().kv()));
      if (serve.enabled()) {
        closers.add(ServingNode.serve(shared.store().kv(), data, serve));
      }
    } catch (RuntimeException | Error e) {
      closers.closeAfter(e);
      throw e;
    }
    return new Opened(shared.store().kv(), closers::close, null);
  }

  private Opened join() {
    if (!ClassUtils.isPresent(MEMBER_CLASS, loader)) {
      throw new StartupException(
          "quoin.member properties are set, but kv-member is not on the class path.",
          "Add the dependency dev.quoin:kv-member, or remove the properties.",
          null);
    }
    String other = "Remove one of them. A profile can unset a property with an empty value.";
    rejectWithMember(opener.isSet("quoin.data"), "quoin.data", other);
    rejectWithMember(!properties.endpoints().isEmpty(), "quoin.endpoints", other);
    rejectWithMember(
        !properties.engine().equals(StoreOpener.DEFAULT_ENGINE),
        "quoin.engine",
        "Use quoin.member.settings.store.engine instead.");
    rejectWithMember(
        !properties.engineSettings().isEmpty(),
        "quoin.engine-settings",
        "Use quoin.member.settings.store.settings instead.");
    rejectWithMember(
        properties.durability() == Durability.NONE,
        "quoin.durability",
        "Remove quoin.durability. A cluster syncs every write on a majority.");
    for (String tls :
        List.of("quoin.ssl.bundle", "quoin.tls.ca", "quoin.tls.certificate", "quoin.tls.key")) {
      rejectWithMember(opener.isSet(tls), tls, "Use quoin.member.tls instead.");
    }
    checkCredentials();
    return MemberFactory.start(
        member,
        client -> {
          opener.configure(client);
          configure(client);
        },
        observer);
  }

  /**
   * Names the client after its bean, because its meters reach the application's registry only
   * later, when a client of the application may have the default name.
   */
  private void configure(KvClientBuilder client) {
    observer.configure(client.name("kv"));
    breakers.accept(client);
  }

  private static void rejectWithMember(boolean isSet, String property, String action) {
    if (isSet) {
      throw new StartupException("Both quoin.member and " + property + " are set.", action, null);
    }
  }

  private Opened connect(List<String> endpoints) {
    checkCredentials();
    KvClientBuilder builder;
    try {
      builder = opener.client(String.join(",", endpoints), files -> StoreOpener.netty(tls(files)));
    } catch (KvException | InvalidPathException e) {
      throw new StartupException(
          "Cannot configure the client for Quoin: " + e.getMessage(),
          "Check quoin.endpoints (host:port,host:port, without a scheme), and any files in quoin.token-file, quoin.password-file and quoin.tls.",
          e);
    }
    configure(builder);
    KvClient client = builder.build();
    try {
      if (properties.connectAtStartup()) {
        connect(client);
      }
      return new Opened(client, client::close, null);
    } catch (KvException e) {
      client.close();
      throw new StartupException(
          "Cannot connect to Quoin at %s: %s".formatted(endpoints, e.getMessage()),
          e.code() == ErrorCode.UNAUTHENTICATED
              ? "Check quoin.username and quoin.password, or quoin.token or quoin.token-file."
              : "Check that the nodes are running, that quoin.endpoints names their client ports, and that quoin.ssl.bundle is set if they use TLS. To start without them, set quoin.connect-at-startup=false.",
          e);
    }
  }

  private void checkCredentials() {
    if (opener.isSet("quoin.password-file")) {
      return;
    }
    String username = Objects.requireNonNullElse(properties.username(), "");
    String password = Objects.requireNonNullElse(properties.password(), "");
    String token = Objects.requireNonNullElse(properties.token(), "");
    if (username.isEmpty() != password.isEmpty() || (!username.isEmpty() && !token.isEmpty())) {
      throw new StartupException(
          "The credentials for Quoin are incomplete or ambiguous.",
          "Set both quoin.username and quoin.password, or only quoin.token.",
          null);
    }
  }

  private @Nullable Tls tls(@Nullable Tls files) {
    String name = properties.ssl().bundle();
    if (name == null || name.isBlank()) {
      return files;
    }
    if (files != null) {
      throw new StartupException(
          "Both quoin.ssl.bundle and quoin.tls are set.", "Remove one of them.", null);
    }
    try {
      if (bundles == null) {
        throw new NoSuchSslBundleException(name, "there are no SSL bundles");
      }
      AtomicReference<SSLContext> context =
          new AtomicReference<>(bundles.getBundle(name).createSslContext());
      bundles.addBundleUpdateHandler(name, updated -> context.set(updated.createSslContext()));
      return Tls.client(context::get);
    } catch (NoSuchSslBundleException | IllegalStateException e) {
      throw new StartupException(
          "Cannot load the SSL bundle '%s': %s".formatted(name, e.getMessage()),
          "Check quoin.ssl.bundle and the properties under spring.ssl.bundle.",
          e);
    }
  }

  /** Signs in to a node that serves. Its own shard map needs no majority, so an outage passes. */
  private static void connect(KvClient client) {
    try {
      var _ = client.admin().map();
    } catch (KvException e) {
      if (!e.isUnsupportedOperation()) {
        throw e;
      }
      // A standalone node has no map, but a node that the client cannot use gives that code too.
      var _ = client.keyspaces();
    }
  }
}
