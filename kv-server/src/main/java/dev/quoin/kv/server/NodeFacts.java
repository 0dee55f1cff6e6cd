package dev.quoin.kv.server;

import dev.quoin.kv.core.operation.EvictionLog;
import dev.quoin.kv.internal.status.Facts;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.server.dispatch.Dispatcher;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.transport.Listener;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/** Collects the name-value pairs of a node's {@code Describe} response. Thread-safe. */
final class NodeFacts {
  private final NodeConfig config;
  private final List<Supplier<Map<String, String>>> sources = new CopyOnWriteArrayList<>();
  private final Clock clock;
  private final long startedNanos;
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();

  NodeFacts(NodeConfig config, Clock clock) {
    this.config = config;
    this.clock = clock;
    this.startedNanos = clock.nanos();
  }

  void add(Supplier<Map<String, String>> source) {
    sources.add(source);
  }

  void addListener(Listener listener) {
    listeners.add(listener);
  }

  int connections() {
    return listeners.stream().mapToInt(Listener::connections).sum();
  }

  Map<String, String> describe() {
    Map<String, String> facts = new LinkedHashMap<>();
    facts.put("version", version());
    facts.put("node", config.name());
    facts.put("cluster", config.clusterId());
    sources.forEach(source -> facts.putAll(source.get()));
    return facts;
  }

  /** Adds the node's uptime and current load. */
  void addLoad(Dispatcher dispatcher) {
    add(() -> load(dispatcher));
  }

  private Map<String, String> load(Dispatcher dispatcher) {
    Map<String, String> facts = new LinkedHashMap<>();
    facts.put("execution", config.dispatch().model());
    facts.put(
        "uptime_seconds",
        Long.toString(Duration.ofNanos(clock.nanos() - startedNanos).toSeconds()));
    facts.put("connections", Integer.toString(connections()));
    facts.put("requests_under_way", Integer.toString(dispatcher.requestsInFlight()));
    facts.put("bytes_under_way", Long.toString(dispatcher.bytesInFlight()));
    return facts;
  }

  /** Returns the capacity and the evictions of each bounded keyspace. */
  static Map<String, String> of(List<EvictionLog.Summary> keyspaces) {
    Map<String, String> facts = new LinkedHashMap<>();
    for (EvictionLog.Summary each : keyspaces) {
      facts.put(Facts.CAPACITY + each.keyspace(), EvictionLog.describe(each.capacity()));
      facts.put(Facts.EVICTIONS + each.keyspace(), Long.toString(each.evicted()));
    }
    return facts;
  }

  /** Returns the build's version, or "unknown" if repackaging has dropped build.properties. */
  static String version() {
    Properties build = new Properties();
    try (InputStream in = NodeFacts.class.getResourceAsStream("build.properties")) {
      if (in != null) {
        build.load(in);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read build.properties", e);
    }
    return build.getProperty("version", "unknown");
  }
}
