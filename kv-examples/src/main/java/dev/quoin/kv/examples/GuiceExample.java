package dev.quoin.kv.examples;

import com.google.inject.AbstractModule;
import com.google.inject.Guice;
import com.google.inject.Inject;
import com.google.inject.Injector;
import com.google.inject.Provides;
import dev.quoin.kv.Codec;
import dev.quoin.kv.Kv;
import dev.quoin.kv.TypedKeyspace;
import dev.quoin.kv.core.EmbeddedKvModule;
import dev.quoin.kv.storage.mmap.MmapOptions;
import dev.quoin.kv.storage.mmap.MmapStorageModule;
import java.nio.file.Path;

/** Injects keyspaces with Guice, so that application classes do not depend on the store type. */
public final class GuiceExample {
  private GuiceExample() {}

  /** An application class that receives its keyspace by injection. */
  static final class Greeter {
    private final TypedKeyspace<String, String> users;

    @Inject
    Greeter(TypedKeyspace<String, String> users) {
      this.users = users;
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

  /** Runs the example. The argument is the data directory. */
  public static void main(String[] arguments) {
    Injector injector =
        Guice.createInjector(
            new MmapStorageModule(MmapOptions.at(Path.of(arguments[0]))),
            new EmbeddedKvModule(),
            new KeyspacesModule());
    try (Kv kv = injector.getInstance(Kv.class)) {
      kv.keyspace("users").typed(Codec.utf8(), Codec.utf8()).put("user:1", "Alice");
      System.out.println(injector.getInstance(Greeter.class).greet("user:1"));
    }
  }
}
