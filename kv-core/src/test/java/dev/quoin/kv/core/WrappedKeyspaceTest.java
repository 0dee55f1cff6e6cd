package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Codec;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.kv.StoreKeyspace;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.tck.internal.EngineDecorator;
import dev.quoin.kv.tck.internal.ForwardingStore;
import dev.quoin.kv.tck.internal.Stores;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A map view on an application's keyspace, which prefixes its keys and first tries a store that is
 * gone.
 */
class WrappedKeyspaceTest {
  private final AtomicInteger syncs = new AtomicInteger();
  private final List<String> calls = new ArrayList<>();
  private EmbeddedKv kv;
  private Map<String, String> orders;

  @BeforeEach
  void open(@TempDir Path directory) {
    kv =
        EmbeddedKv.open(
            new EngineDecorator(Stores.engine(directory)) {
              @Override
              public void sync() {
                syncs.incrementAndGet();
                super.sync();
              }
            });
    Keyspace real = kv.keyspace("orders");
    Keyspace unreachable =
        ForwardingStore.decorate(
            real,
            store ->
                new ForwardingStore(store) {
                  @Override
                  public Response execute(Request request, long nanos) {
                    throw KvException.notApplied(ErrorCode.UNAVAILABLE, "the store is gone");
                  }

                  @Override
                  public void awaitDurable(String keyspace, Collection<Bytes> keys, long nanos) {
                    throw KvException.notApplied(ErrorCode.UNAVAILABLE, "the store is gone");
                  }
                });
    InvocationHandler prefixing =
        (proxy, method, arguments) -> {
          if (method.getName().equals("typed")) {
            return InvocationHandler.invokeDefault(proxy, method, arguments);
          } else if (arguments != null && arguments[0] instanceof Bytes key) {
            calls.add(method.getName() + " " + key.toUtf8());
            assertThatThrownBy(() -> unreachable.get(key)).isInstanceOf(KvException.class);
            arguments[0] = utf8("shop/" + key.toUtf8());
          }
          return method.invoke(real, arguments);
        };
    Class<?>[] types = {Keyspace.class};
    Keyspace wrapper =
        (Keyspace) Proxy.newProxyInstance(getClass().getClassLoader(), types, prefixing);
    orders = wrapper.typed(Codec.utf8(), Codec.utf8()).asMap();
  }

  @AfterEach
  void close() {
    kv.close();
  }

  @Test
  void callsThatFindNothingToDoOnlyReadAndCreateNoKeyspace() {
    syncs.set(0);

    assertThat(orders.get("17")).isNull();
    assertThat(calls).containsExactly("get 17");
    assertThat(orders.replace("17", "a pear")).isNull();
    assertThat(orders.remove("17", "a pear")).isFalse();
    assertThat(orders.keySet().removeIf(_ -> true)).isFalse();

    assertThat(calls).containsOnly("get 17");
    assertThat(kv.keyspaces()).isEmpty();
    assertThat(syncs).hasValue(0);
  }

  @Test
  void answerWaitsForTheWriteOfTheKeyAsTheStoreKnowsIt() {
    orders.put("16", "a pear");
    StoreKeyspace.durable(kv.keyspace("orders"))
        .inBulk(deferring -> {
          deferring.put(utf8("shop/17"), utf8("an apple"));
          syncs.set(0);

          assertThat(orders.putIfAbsent("17", "a plum")).isEqualTo("an apple");

          assertThat(syncs).hasValue(1);
          return true;
        });
  }

  @Test
  void bulkCallWaitsForWhatItHasScanned() {
    orders.put("16", "a pear");
    StoreKeyspace.durable(kv.keyspace("orders"))
        .inBulk(deferring -> {
          assertThat(deferring.delete(utf8("shop/16"))).isTrue();
          syncs.set(0);

          assertThat(orders.keySet().removeIf(_ -> true)).isFalse();

          assertThat(syncs).hasValue(1);
          return true;
        });
  }
}
