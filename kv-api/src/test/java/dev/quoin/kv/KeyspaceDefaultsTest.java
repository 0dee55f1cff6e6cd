package dev.quoin.kv;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the default methods of the keyspace interfaces, and {@link ScanIterator}. */
class KeyspaceDefaultsTest {
  private static final Bytes A = utf8("a");

  private final List<String> calls = new ArrayList<>();

  /** Returns a proxy that runs default methods and records all other calls. */
  private <T> T recording(Class<T> type) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          if (method.isDefault()) {
            return InvocationHandler.invokeDefault(proxy, method, arguments);
          }
          calls.add(method.getName() + Arrays.toString(arguments));
          Class<?> returnType = method.getReturnType();
          if (returnType == boolean.class) {
            return false;
          }
          return returnType == Optional.class ? Optional.empty() : null;
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  @Test
  void overloadsWithoutOptionsPassTheDefaultOptions() {
    Keyspace keyspace = recording(Keyspace.class);
    assertThat(keyspace.get(A)).isEmpty();
    keyspace.getAll(List.of(A));
    keyspace.put(A, A);
    assertThat(keyspace.delete(A)).isFalse();
    List<String> expected =
        List.of(
            "get[a, ReadOptions[default]]",
            "getAll[[a], ReadOptions[default]]",
            "put[a, a, PutOptions[always]]",
            "delete[a, DeleteOptions[always]]");
    assertThat(calls).isEqualTo(expected);
    calls.clear();
    AsyncKeyspace async = recording(AsyncKeyspace.class);
    assertThat(async.get(A)).isNull();
    assertThat(async.getAll(List.of(A))).isNull();
    assertThat(async.put(A, A)).isNull();
    assertThat(async.delete(A)).isNull();
    assertThat(calls).isEqualTo(expected);
  }

  @Test
  void scanIteratorFetchesPagesLazilyAndSkipsEmptyOnes() {
    Entry one = new Entry(A, A, new Version(1, 0));
    Entry two = new Entry(utf8("b"), A, new Version(2, 0));
    Scan second = Scan.prefix(utf8("2"));
    Scan third = Scan.prefix(utf8("3"));
    List<Scan> requested = new ArrayList<>();
    Keyspace keyspace =
        (Keyspace)
            Proxy.newProxyInstance(
                Keyspace.class.getClassLoader(),
                new Class<?>[] {Keyspace.class},
                (proxy, method, arguments) -> {
                  Scan scan = (Scan) arguments[0];
                  requested.add(scan);
                  return scan == second
                      ? new Page(List.of(), third)
                      : scan == third
                          ? new Page(List.of(two), null)
                          : new Page(List.of(one), second);
                });
    ScanIterator iterator = new ScanIterator(keyspace, Scan.all());
    assertThat(requested).isEmpty();
    assertThat(iterator.next()).isEqualTo(one);
    assertThat(requested).hasSize(1);
    assertThat(iterator.hasNext()).isTrue();
    assertThat(iterator.hasNext()).isTrue();
    assertThat(requested).containsExactly(Scan.all(), second, third);
    assertThat(iterator.next()).isEqualTo(two);
    assertThat(iterator.hasNext()).isFalse();
    assertThatThrownBy(iterator::next).isInstanceOf(NoSuchElementException.class);
  }

  private static AsyncKeyspace whosePutReturns(CompletableFuture<Version> put) {
    InvocationHandler handler =
        (proxy, method, arguments) ->
            method.isDefault() ? InvocationHandler.invokeDefault(proxy, method, arguments) : put;
    return (AsyncKeyspace)
        Proxy.newProxyInstance(
            AsyncKeyspace.class.getClassLoader(), new Class<?>[] {AsyncKeyspace.class}, handler);
  }

  @Test
  void conditionalWriteWithAnExpiryGivesCallbacksTheKvException() {
    KvException failure = KvException.notApplied(ErrorCode.NO_SPACE, "full");
    AsyncKeyspace async = whosePutReturns(CompletableFuture.failedFuture(failure));

    assertThat(async.putIfAbsent(A, A, Expiry.NEVER).handle((version, thrown) -> thrown).join())
        .isSameAs(failure);
    assertThat(
            async
                .compareAndSet(A, new Version(1, 0), A, Expiry.NEVER)
                .handle((version, thrown) -> thrown)
                .join())
        .isSameAs(failure);
  }

  @Test
  void cancellingAConditionalWriteWithAnExpiryCancelsThePut() {
    CompletableFuture<Version> put = new CompletableFuture<>();
    whosePutReturns(put).putIfAbsent(A, A, Expiry.NEVER).cancel(false);
    assertThat(put).isCancelled();
  }
}
