package dev.quoin.kv.recipes;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Route;
import dev.quoin.kv.Watch;
import dev.quoin.kv.simulation.scenario.Testbed;
import dev.quoin.kv.tck.internal.search.SeedSearch;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.support.ReflectionSupport;

/** A mirror follows random writes through faults, splits, lost history and drops. */
class MirrorSearchTest {
  private static final String NAME = "mirrored";

  @Test
  void mirrorEndsEqualToTheStoreForOneSeed() {
    mirrorEndsEqualToTheStore(1);
  }

  @SeedSearch(seeds = 30)
  void mirrorEndsEqualToTheStore(long seed) {
    try (Testbed testbed = Testbed.start(SimulationOptions.defaults(), seed)) {
      SplittableRandom random = testbed.newRandom();
      Testbed.ClientProcess reader = testbed.startProcess(transport -> transport);
      Map<Bytes, Bytes> replayed = new HashMap<>();
      Mirror<Bytes, Bytes> mirror =
          Mirror.of(losingHistory(reader.kv().keyspace(NAME), random.split()), KeyRange.all())
              .platform(reader.platform())
              .onChange((key, value) -> {
                if (value.isPresent()) {
                  replayed.put(key, value.get());
                } else if (replayed.remove(key) == null) {
                  testbed.defect(new AssertionError("an absent key was removed: " + key));
                }
              })
              .start();
      Kv kv = testbed.startProcess(transport -> transport).kv();
      AtomicBoolean isOver = new AtomicBoolean();
      testbed
          .cluster()
          .thread(
              "writer",
              () -> {
                for (int step = 0; !isOver.get(); step++) {
                  write(kv, step, random);
                  testbed.run(Duration.ofMillis(random.nextInt(40)));
                }
              });

      testbed.runWithPartitionsAndSplits(Duration.ofSeconds(8));
      reader.pause();
      testbed.cluster().nodes().forEach(testbed.cluster()::kill);
      testbed.cluster().nodes().forEach(testbed.cluster()::restart);
      testbed.run(Duration.ofSeconds(random.nextInt(4)));
      reader.resume();
      testbed.run(Duration.ofMillis(random.nextInt(3_000)));
      isOver.set(true);
      testbed.cluster().join();
      testbed.run(Duration.ofSeconds(20));
      testbed.until("the mirror to be current", mirror::isCurrent);

      assertThat(mirror.asMap()).isEqualTo(testbed.contents(NAME)).isEqualTo(replayed);
      mirror.close();
    }
  }

  private static void write(Kv kv, int step, SplittableRandom random) {
    Keyspace keyspace = kv.keyspace(NAME);
    Bytes key = utf8("k" + random.nextInt(30));
    int choice = random.nextInt(100);
    try {
      if (choice < 3) {
        kv.dropKeyspace(NAME);
        kv.createKeyspace(NAME, Route.whole());
      } else if (choice < 25) {
        keyspace.delete(key);
      } else if (choice < 35) {
        keyspace.put(key, utf8("brief" + step), Expiry.after(Duration.ofMillis(500)));
      } else {
        keyspace.put(key, utf8("v" + step));
      }
    } catch (KvException e) {
      // Whether or not the write took effect, the mirror must agree with the store.
      assertThat(e.code()).isNotEqualTo(ErrorCode.INTERNAL);
    }
  }

  /** A real history overflows only after many megabytes, so the watches claim it now and then. */
  private static Keyspace losingHistory(Keyspace keyspace, SplittableRandom random) {
    return proxy(
        Keyspace.class,
        (self, method, arguments) -> {
          if (method.getName().equals("typed")) {
            return InvocationHandler.invokeDefault(self, method, arguments);
          }
          Object result = invoke(method, keyspace, arguments);
          return result instanceof Watch watch
              ? proxy(
                  Watch.class,
                  (_, call, values) -> {
                    Object next = invoke(call, watch, values);
                    if (next instanceof Optional<?> change
                        && change.isPresent()
                        && random.nextInt(40) == 0) {
                      throw KvException.notApplied(ErrorCode.HISTORY_GONE, "the watch fell behind");
                    }
                    return next;
                  })
              : result;
        });
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private static @Nullable Object invoke(
      Method method, Object target, Object @Nullable [] arguments) {
    return ReflectionSupport.invokeMethod(
        method, target, arguments == null ? new Object[0] : arguments);
  }
}
