package dev.quoin.kv.examples;

import com.google.inject.AbstractModule;
import com.google.inject.Guice;
import com.google.inject.Inject;
import com.google.inject.Injector;
import com.google.inject.Module;
import com.google.inject.Provides;
import dev.quoin.kv.Codec;
import dev.quoin.kv.Kv;
import dev.quoin.kv.TypedKeyspace;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.client.KvClientModule;
import dev.quoin.kv.core.EmbeddedKvModule;
import dev.quoin.kv.member.KvMember;
import dev.quoin.kv.member.KvMemberModule;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.storage.lmdb.LmdbOptions;
import dev.quoin.kv.storage.lmdb.LmdbStorageModule;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.storage.mmap.MmapStorageModule;
import dev.quoin.kv.storage.rocks.RocksOptions;
import dev.quoin.kv.storage.rocks.RocksStorageModule;
import dev.quoin.kv.transport.grpc.GrpcTransportModule;
import dev.quoin.kv.transport.netty.NettyTransportModule;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Runs one application on three stacks: an embedded store, a server with a client, and three
 * replicated members. Only the Guice modules differ, and the engine and the transport are one each.
 */
public final class GuiceExample {
  private GuiceExample() {}

  /** An application class that receives its keyspace by injection. */
  static final class Greeter {
    private final TypedKeyspace<String, String> users;

    @Inject
    Greeter(TypedKeyspace<String, String> users) {
      this.users = users;
    }

    void register(String id, String name) {
      users.put(id, name);
    }

    String greet(String id) {
      return users.get(id).map(user -> "Hello, " + user.value()).orElse("Who are you?");
    }
  }

  /** Binds the application's keyspaces, using whichever {@code Kv} is bound. */
  static final class KeyspacesModule extends AbstractModule {
    @Provides
    TypedKeyspace<String, String> users(Kv kv) {
      return kv.keyspace("users").typed(Codec.utf8(), Codec.utf8());
    }
  }

  /**
   * Runs the example. The arguments are a data directory and, optionally, the stack ({@code
   * embedded}, {@code server} or {@code replicated}), the engine ({@code mmap}, {@code rocks} or
   * {@code lmdb}) and the transport ({@code netty} or {@code grpc}).
   */
  public static void main(String[] arguments) {
    if (arguments.length < 1 || arguments.length > 4) {
      throw new IllegalArgumentException("usage: DIRECTORY [STACK [ENGINE [TRANSPORT]]]");
    }
    Path data = Path.of(arguments[0]);
    String stack = arguments.length > 1 ? arguments[1] : "embedded";
    String engine = arguments.length > 2 ? arguments[2] : "mmap";
    String transport = arguments.length > 3 ? arguments[3] : "netty";
    String members = "a=localhost:7401, b=localhost:7402, c=localhost:7403";
    System.out.println(run(stack, engine, transport, data, members));
  }

  static String run(String stack, String engine, String transport, Path data, String members) {
    return switch (stack) {
      case "embedded" -> embedded(engine(engine, data));
      case "server" -> served(engine(engine, data), transport(transport));
      case "replicated" -> replicated(engine, transport(transport), data, members);
      default -> throw unknown("stack", stack, "embedded, server or replicated");
    };
  }

  private static Module engine(String name, Path data) {
    return switch (name) {
      case "mmap" -> new MmapStorageModule(MmapOptions.at(data));
      case "rocks" -> new RocksStorageModule(RocksOptions.at(data));
      case "lmdb" -> new LmdbStorageModule(LmdbOptions.at(data));
      default -> throw unknown("engine", name, "mmap, rocks or lmdb");
    };
  }

  private static Module transport(String name) {
    return switch (name) {
      case "netty" -> new NettyTransportModule();
      case "grpc" -> new GrpcTransportModule();
      default -> throw unknown("transport", name, "netty or grpc");
    };
  }

  private static String embedded(Module engine) {
    Injector injector = Guice.createInjector(engine, new EmbeddedKvModule(), new KeyspacesModule());
    try (Kv _ = injector.getInstance(Kv.class)) {
      return application(injector);
    }
  }

  private static String served(Module engine, Module transport) {
    String settings = "quoin.listeners.main.endpoint = \"localhost:0\"";
    try (Node node =
        Node.start(NodeConfig.parse(settings, "example", Map.of()), engine, transport)) {
      String endpoint = String.valueOf(node.endpoints().get("main"));
      Module client = new KvClientModule(KvClient.builder().endpoints(endpoint));
      Injector injector = Guice.createInjector(transport, client, new KeyspacesModule());
      try (Kv _ = injector.getInstance(Kv.class)) {
        return application(injector) + " (" + describe(node) + ")";
      }
    }
  }

  /** In production, each of the three instances is a process on its own machine. */
  private static String replicated(String engine, Module transport, Path data, String members) {
    Injector a = instance("a", engine, transport, data, members);
    Injector b = instance("b", engine, transport, data, members);
    Injector c = instance("c", engine, transport, data, members);
    try (KvMember first = a.getInstance(KvMember.class);
        KvMember second = b.getInstance(KvMember.class);
        KvMember third = c.getInstance(KvMember.class)) {
      List.of(first, second, third).forEach(it -> it.awaitCluster(Duration.ofMinutes(1)));
      return application(a) + " (" + describe(first.node()) + ")";
    }
  }

  private static Injector instance(
      String name, String engine, Module transport, Path data, String members) {
    Path own = data.resolve(name);
    Module member =
        new KvMemberModule(KvMember.builder().name(name).directory(own).members(members));
    return Guice.createInjector(engine(engine, own), transport, member, new KeyspacesModule());
  }

  /** The application, which is the same on every stack. */
  private static String application(Injector injector) {
    Greeter greeter = injector.getInstance(Greeter.class);
    greeter.register("user:1", "Alice");
    return greeter.greet("user:1");
  }

  private static String describe(Node node) {
    return node.facts().get("engine") + " over " + node.config().listeners().get(0).transport();
  }

  private static IllegalArgumentException unknown(String what, String name, String expected) {
    return new IllegalArgumentException("%s: %s (expected: %s)".formatted(what, name, expected));
  }
}
