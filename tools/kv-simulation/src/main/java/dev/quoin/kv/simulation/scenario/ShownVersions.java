package dev.quoin.kv.simulation.scenario;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Consistency;
import dev.quoin.kv.Entry;
import dev.quoin.kv.Kv;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Version;
import dev.quoin.kv.internal.store.CallObserver;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.testkit.simulation.internal.ClusterDriver;
import dev.quoin.kv.testkit.simulation.internal.World;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a client's sequential read is at least as new as what any of its calls has shown. It
 * follows a sample of all responses with such a read, at once, while followers are still behind.
 */
final class ShownVersions implements CallObserver {
  private static final ReadOptions SEQUENTIAL = ReadOptions.of(Consistency.SEQUENTIAL);
  private static final int SAMPLE_DIVISOR = 4;

  private record Shown(Bytes key, Version version) {}

  private final OrdinaryTenant tenant;
  private final World world;
  private final Kv kv;
  private final SplittableRandom random;

  private ShownVersions(OrdinaryTenant tenant, World world, Kv kv) {
    this.tenant = tenant;
    this.world = world;
    this.kv = kv;
    this.random = world.random().split();
  }

  static void check(OrdinaryTenant tenant, World world, Kv kv) {
    var _ = ClusterDriver.storeOf(kv).observe(new ShownVersions(tenant, world, kv));
  }

  @Override
  public void ended(Request request, @Nullable Response response) {
    if (response == null
        || request.consistency() == Consistency.SEQUENTIAL
        || random.nextInt(SAMPLE_DIVISOR) != 0) {
      return;
    }
    List<Shown> all = shownBy(request, response).toList();
    if (!all.isEmpty()) {
      Shown shown = all.getLast();
      world.time().execute(() -> readAfter(request, shown));
    }
  }

  private void readAfter(Request request, Shown shown) {
    // The versions of a keyspace that takes the name say nothing about those of the dropped one.
    long since = tenant.nanos() - ClusterDriver.CLIENT_TIMEOUT.toNanos();
    var _ =
        kv.keyspace(OrdinaryTenant.KEYSPACE)
            .async()
            .get(shown.key, SEQUENTIAL)
            .thenAccept(found -> {
              Version version = found.map(Entry::version).orElse(shown.version);
              if (version.compareTo(shown.version) < 0 && !tenant.wasDroppedSince(since)) {
                world
                    .invariants()
                    .broken(
                        "a sequential get of %s returned version %s after %s had shown %s"
                            .formatted(shown.key, version, request.type().label(), shown.version),
                        null);
              }
            });
  }

  private static Stream<Shown> shownBy(Request request, Response response) {
    if (request instanceof Request.ReadSnapshot snapshot) {
      return shownBy(snapshot.read(), response);
    } else if (request instanceof Request.Transact transact
        && response instanceof Response.Transacted done) {
      List<Request> steps =
          done.failedCheck() == Response.Transacted.SUCCEEDED
              ? transact.then()
              : transact.otherwise();
      return IntStream.range(0, Math.min(steps.size(), done.responses().size()))
          .boxed()
          .flatMap(i -> shownBy(steps.get(i), done.responses().get(i)));
    }
    return OrdinaryTenant.KEYSPACE.equals(request.keyspace())
        ? versionsIn(request.key(), response)
        : Stream.empty();
  }

  private static Stream<Shown> versionsIn(@Nullable Bytes key, Response response) {
    if (response instanceof Response.Found found) {
      return of(Stream.ofNullable(found.entry()));
    } else if (response instanceof Response.Loaded loaded) {
      return of(Stream.ofNullable(loaded.entry()));
    } else if (response instanceof Response.Entries entries) {
      return of(entries.entries().stream());
    } else if (response instanceof Response.Page page) {
      return of(page.entries().stream());
    } else if (response instanceof Response.Changes changes) {
      return changes.parts().stream()
          .flatMap(part -> part.changes().stream())
          .map(change -> new Shown(change.key(), change.version()));
    }
    Version version =
        response instanceof Response.Written written
            ? written.version()
            : response instanceof Response.ConditionFailed failed ? failed.found() : null;
    return key == null || version == null ? Stream.empty() : Stream.of(new Shown(key, version));
  }

  private static Stream<Shown> of(Stream<Entry> entries) {
    return entries.map(entry -> new Shown(entry.key(), entry.version()));
  }
}
