package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.core.session.SessionListener;
import dev.quoin.kv.core.session.SessionOptions;
import dev.quoin.kv.spi.message.Edit;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import java.time.Duration;
import java.util.List;

/** An embedded store behind a {@link StoreService}, with factories for common requests. */
final class ServedStore implements AutoCloseable {
  static final long SESSION = 0x5E55_1071L;

  final EmbeddedKv kv;
  final StoreService service;
  private final Platform platform;

  ServedStore(StorageEngine engine) {
    this(engine, Platform.system(), SessionOptions.defaults(), SessionListener.NONE);
  }

  ServedStore(
      StorageEngine engine, Platform platform, SessionOptions options, SessionListener listener) {
    this(engine, EmbeddedOptions.defaults().platform(platform), options, listener);
  }

  ServedStore(StorageEngine engine, Durability durability) {
    this(
        engine,
        EmbeddedOptions.defaults().durability(durability),
        SessionOptions.defaults(),
        SessionListener.NONE);
  }

  ServedStore(
      StorageEngine engine,
      EmbeddedOptions store,
      SessionOptions options,
      SessionListener listener) {
    this.platform = store.platform();
    this.kv = EmbeddedKv.open(engine, store);
    this.service = StoreService.open(kv, options, listener);
  }

  static Request put(String key, String value) {
    return new Request.Put("k", utf8(key), utf8(value), PutOptions.ALWAYS);
  }

  static Request putIfAbsent(String key, String value) {
    return new Request.Put("k", utf8(key), utf8(value), PutOptions.ifAbsent());
  }

  static Request delete(String key) {
    return new Request.Delete("k", utf8(key), DeleteOptions.ALWAYS);
  }

  /** Returns an edit of the lease with the id 7. */
  static Request lease(Edit.Lease.Action action, String key, Duration time) {
    return new Request.Update("k", utf8(key), new Edit.Lease(action, 7, time.toMillis()));
  }

  static Request transact(Request... steps) {
    return new Request.Transact(List.of(), List.of(steps), List.of());
  }

  RequestContext context() {
    return RequestContext.until(platform.clock().nanos() + Duration.ofSeconds(20).toNanos());
  }

  /** Executes a request without a session. */
  Response execute(Request request) {
    return service.execute(context(), request);
  }

  /** Executes a write in the session {@link #SESSION}. */
  Response executeInSession(long sequence, long acknowledged, Request request) {
    return service.execute(context().withSession(SESSION, sequence, acknowledged), request);
  }

  void openSession() {
    execute(new Request.OpenSession(SESSION));
  }

  String value(String key) {
    return kv.keyspace("k").get(Bytes.utf8(key)).map(entry -> entry.value().toUtf8()).orElse("-");
  }

  @Override
  public void close() {
    service.close();
    kv.close();
  }
}
