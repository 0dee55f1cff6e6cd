package dev.quoin.kv.pairs;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Route;
import dev.quoin.kv.Usage;
import dev.quoin.kv.recipes.LeaderTask;
import dev.quoin.kv.recipes.Mirror;
import dev.quoin.kv.simulation.scenario.OrdinaryTenant;
import java.util.concurrent.atomic.AtomicLong;

/** The callers that manage keyspaces, and those of kv-recipes. */
final class RecipeCallers {
  private RecipeCallers() {}

  static final class Usages extends KeyCallers.OfKeys {
    Usages(OrdinaryTenant tenant) {
      super(tenant);
    }

    @Override
    public void round(String id) {
      Bytes value = value(id);
      keyspace.put(key, value);
      assertThat(keyspace.usage(KeyRange.prefix(key)))
          .isEqualTo(new Usage(1, key.length() + value.length()));
    }

    @Override
    public void read() {
      assertThat(keyspace.usage(KeyRange.prefix(utf8("absent")))).isEqualTo(new Usage(0, 0));
    }
  }

  /** Creates and drops a keyspace of its own. */
  static final class Days extends KeyCallers.OfKeys {
    private static final String DAY = "day";

    Days(OrdinaryTenant tenant) {
      super(tenant);
    }

    @Override
    public void round(String id) {
      tenant.kv().dropKeyspace(DAY);
      tenant.anyKv().createKeyspace(DAY, Route.tuple());
      Keyspace day = tenant.kv().keyspace(DAY);
      assertThat(day.increment(counter, 1)).isOne();
    }

    @Override
    public void read() {
      tenant.kv().dropKeyspace("never-created");
    }

    @Override
    public void freeSpace() {
      tenant.kv().dropKeyspace(DAY);
    }
  }

  static final class Mirrors extends KeyCallers.OfKeys {
    private final Mirror<Bytes, Bytes> mirror;

    Mirrors(OrdinaryTenant tenant) {
      super(tenant);
      this.mirror = Mirror.of(keyspace, KeyRange.prefix(key)).platform(tenant.platform()).start();
    }

    @Override
    public void round(String id) {
      long began = tenant.nanos();
      Bytes value = value(id);
      keyspace.put(key, value);
      // An eventual pool has no watches.
      tenant.await(
          "the mirror",
          began,
          () -> value.equals(mirror.asMap().get(key)) || tenant.wasInEventualPoolSince(began));
    }

    @Override
    public void read() {
      assertThat(keyspace.get(utf8("absent"))).isEmpty();
      assertThat(mirror.asMap()).doesNotContainKey(utf8("absent"));
    }
  }

  static final class Leaders extends KeyCallers.OfKeys {
    Leaders(OrdinaryTenant tenant) {
      super(tenant);
    }

    @Override
    public void round(String id) {
      AtomicLong token = new AtomicLong();
      try (LeaderTask _ =
          LeaderTask.of(tenant.kv(), "leaders", token::set).platform(tenant.platform()).start()) {
        tenant.await("a term", tenant.nanos(), () -> token.get() != 0);
      }
      keyspace.put(key, value(id));
    }

    @Override
    public void read() {
      assertThat(keyspace.get(utf8("absent"))).isEmpty();
    }
  }
}
