package dev.quoin.kv.resp.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.listener.server.ConnectionContext;
import dev.quoin.kv.resp.codec.RespArguments;
import dev.quoin.kv.resp.codec.RespNumbers;
import dev.quoin.kv.resp.pubsub.Subscriber;
import dev.quoin.kv.resp.pubsub.Subscriptions;
import dev.quoin.kv.resp.rewrite.Rewrites;
import dev.quoin.kv.resp.transaction.RespTransaction;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.runtime.Clock;
import org.jspecify.annotations.Nullable;

/** The state of one RESP connection. Used only on its event loop. */
public final class RespSession implements Subscriber {
  private static final int MAX_KEYSPACE_BYTES = 64;

  /** The Redis version reported to clients, which use it to detect features. */
  static final String REDIS_VERSION = "7.0.0";

  final long id;
  final ConnectionContext connection;
  final Clock clock;
  final ScanCursors cursors;
  final KeyCounts counts;
  final KeysCommandBudget collected;
  final Rewrites rewrites;

  /** The keyspace in which MSET last needed a transaction. */
  @Nullable String routedKeyspace;

  private final String defaultKeyspace;
  private String keyspace;
  private boolean resp3;
  private Bytes name = Bytes.EMPTY;
  private final RespTransaction transaction;
  private final Subscriptions subscriptions;
  private final ReplyMode replies = new ReplyMode();

  public RespSession(
      long id,
      ConnectionContext connection,
      ScanCursors cursors,
      KeyCounts counts,
      KeysCommandBudget collected,
      Rewrites rewrites,
      Subscriptions subscriptions) {
    this.id = id;
    this.connection = connection;
    this.clock = connection.clock();
    this.defaultKeyspace = connection.defaultKeyspace();
    this.keyspace = defaultKeyspace;
    this.cursors = cursors;
    this.counts = counts;
    this.collected = collected;
    this.rewrites = rewrites;
    this.transaction = new RespTransaction(connection);
    this.subscriptions = subscriptions;
  }

  @Override
  public String keyspace() {
    return keyspace;
  }

  /** Returns the keyspace that an argument names; see {@link #keyspaceOf(String)}. */
  String keyspaceOf(RespArguments arguments, int index) {
    return keyspaceOf(arguments.text(index, MAX_KEYSPACE_BYTES + 1));
  }

  @Override
  public String keyspaceOf(String text) {
    Long number = RespNumbers.parse(text);
    if (number != null && number < 0) {
      throw KvException.notApplied(ErrorCode.INVALID_ARGUMENT, "DB index is out of range");
    }
    if (text.isEmpty() || text.length() > MAX_KEYSPACE_BYTES) {
      throw KvException.notApplied(ErrorCode.INVALID_ARGUMENT, "invalid DB index");
    }
    if (text.equals("0")) {
      return defaultKeyspace;
    }
    String name = text.chars().allMatch(c -> c >= '0' && c <= '9') ? "db" + text : text;
    try {
      Arguments.checkKeyspace(name);
    } catch (KvException e) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT, "invalid DB index: " + e.getMessage(), e);
    }
    return name;
  }

  /** Returns the Redis database name of a keyspace, such as db0, or null if it has no number. */
  @Nullable String databaseOf(String name) {
    return name.equals(defaultKeyspace) ? "db0" : name.matches("db[1-9][0-9]*") ? name : null;
  }

  @Override
  public String databaseName(String name) {
    String database = databaseOf(name);
    return database == null ? name : database.substring(2);
  }

  void select(String chosen) {
    keyspace = chosen;
  }

  @Override
  public boolean isResp3() {
    return resp3;
  }

  void setResp3(boolean enabled) {
    resp3 = enabled;
  }

  Bytes name() {
    return name;
  }

  void name(Bytes chosen) {
    name = chosen;
  }

  RespTransaction transaction() {
    return transaction;
  }

  @Override
  public Subscriptions subscriptions() {
    return subscriptions;
  }

  /**
   * Returns whether the connection is in RESP2 subscriber mode. Most commands are then rejected,
   * because the client could not distinguish their replies from notifications.
   */
  boolean isSubscriberMode() {
    return !resp3 && subscriptions.count() > 0;
  }

  ReplyMode replies() {
    return replies;
  }

  /** Restores the initial state of the connection. */
  void reset() {
    keyspace = defaultKeyspace;
    resp3 = false;
    name = Bytes.EMPTY;
    transaction.end();
    subscriptions.end();
    connection.login().forgetIdentity();
  }
}
