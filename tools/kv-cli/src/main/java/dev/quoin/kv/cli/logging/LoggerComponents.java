package dev.quoin.kv.cli.logging;

import static java.util.Map.entry;

import dev.quoin.kv.server.config.LoggingConfig.Component;
import java.util.Map;

/** Maps the names of loggers to components. */
final class LoggerComponents {
  /** A logger belongs to the component of its nearest ancestor here. */
  static final Map<String, Component> BY_LOGGER =
      Map.ofEntries(
          entry("", Component.LIBRARIES),
          entry("io.microraft", Component.RAFT),
          entry("dev.quoin", Component.NODE),
          entry("dev.quoin.kv.consensus", Component.CLUSTER),
          entry("dev.quoin.kv.cluster", Component.CLUSTER),
          entry("dev.quoin.kv.cluster.shard.state", Component.STORAGE),
          entry("dev.quoin.kv.core", Component.STORAGE),
          entry("dev.quoin.kv.storage", Component.STORAGE),
          entry("dev.quoin.kv.backup", Component.BACKUP),
          entry("dev.quoin.kv.server.backup", Component.BACKUP),
          entry("dev.quoin.kv.server.access", Component.SECURITY),
          entry("dev.quoin.kv.server.SecurityWarnings", Component.SECURITY),
          entry("dev.quoin.kv.spi.tls", Component.SECURITY),
          entry("dev.quoin.kv.transport", Component.NETWORK),
          entry("dev.quoin.kv.listener", Component.NETWORK),
          entry("dev.quoin.kv.http", Component.NETWORK),
          entry("dev.quoin.kv.resp", Component.NETWORK));

  private LoggerComponents() {}

  static Component of(String logger) {
    Component known = BY_LOGGER.get(logger);
    return known != null ? known : of(logger.substring(0, Math.max(0, logger.lastIndexOf('.'))));
  }
}
