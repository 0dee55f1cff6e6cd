package dev.quoin.kv.transport.netty;

import dev.quoin.kv.Kv;
import dev.quoin.kv.internal.wiring.OptionValues;
import dev.quoin.kv.internal.wiring.Setting;
import dev.quoin.kv.listener.text.TextConnection;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.internal.Share;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.tls.Tls;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Immutable options for a {@link NettyTransport}. {@link #defaults} suits most applications. */
public final class NettyOptions {
  /** The default maximum size of a frame that a client or a peer link accepts: 20 MiB. */
  public static final int DEFAULT_MAX_FRAME_BYTES = 20 << 20;

  private static final int MIN_FRAME_BYTES = 4 << 10;

  // The numbers whose default is 0 are derived when a transport is created.
  private static final Setting<Integer> THREADS =
      Setting.number("threads", 0).within("threads", Integer::longValue, 1, Long.MAX_VALUE);
  private static final Setting<Long> HELD_BYTES =
      Setting.size("held-bytes", 0).within("heldBytes", Long::longValue, 1, Long.MAX_VALUE);
  private static final Setting<Integer> MAX_QUEUED_BYTES =
      Setting.inCode(0).within("maxQueuedBytes", Integer::longValue, 1, Long.MAX_VALUE);

  private static final Setting<Boolean> EPOLL = Setting.flag("epoll", true);
  private static final Setting<String> DEFAULT_KEYSPACE =
      Setting.text("default-keyspace", Kv.DEFAULT_KEYSPACE);
  private static final Setting<Duration> TEXT_TIMEOUT =
      positive(
          Setting.duration(
              "text-timeout-millis", ChronoUnit.MILLIS, TextConnection.REQUEST_TIMEOUT),
          "textTimeout");
  private static final Setting<Integer> MAX_FRAME_BYTES =
      Setting.inCode(DEFAULT_MAX_FRAME_BYTES)
          .within("maxFrameBytes", Integer::longValue, MIN_FRAME_BYTES, Long.MAX_VALUE);
  private static final Setting<String> CLUSTER_ID = Setting.inCode("");
  private static final Setting<Duration> KEEP_ALIVE =
      positive(Setting.inCode(Duration.ofSeconds(15)), "keepAlive");
  private static final Setting<Duration> CONNECT_TIMEOUT =
      positive(Setting.inCode(Duration.ofSeconds(2)), "connectTimeout");
  private static final Setting<Duration> LONGEST_PAUSE =
      positive(Setting.inCode(Duration.ofSeconds(1)), "longestPause");
  private static final List<Setting<?>> SETTINGS =
      List.of(THREADS, HELD_BYTES, EPOLL, DEFAULT_KEYSPACE, TEXT_TIMEOUT);

  private static final NettyOptions DEFAULTS = builder().build();

  private final OptionValues values;
  private final @Nullable Tls tls;

  private NettyOptions(Builder builder) {
    this.values = builder.values;
    this.tls = builder.tls;
  }

  private static Setting<Duration> positive(Setting<Duration> setting, String label) {
    return setting.within(label + " in ms", Duration::toMillis, 1, Long.MAX_VALUE);
  }

  /** Returns the default options. */
  public static NettyOptions defaults() {
    return DEFAULTS;
  }

  /** Returns a builder with the default options. */
  public static Builder builder() {
    return new Builder();
  }

  /**
   * Returns a builder with these options and a node's settings, for a transport that it creates.
   */
  Builder forNode(Platform platform, Map<String, String> settings) {
    Builder copy = new Builder().tls(tls);
    copy.values =
        values
            .onNode(platform)
            .merge("transport " + NettyTransport.NAME, NettyOptions.class, SETTINGS, settings);
    return copy;
  }

  /** Returns the platform that supplies the clock, scheduler and randomness. */
  public Platform platform() {
    return values.get(Setting.PLATFORM);
  }

  /** Returns the configured number of event loops, or {@code fallback} if none was set. */
  int threadsOr(int fallback) {
    return values.isSet(THREADS) ? values.get(THREADS) : fallback;
  }

  /** Returns whether native epoll is used where it is available. */
  public boolean epoll() {
    return values.get(EPOLL);
  }

  /** Returns the maximum size in bytes of a frame that a client or a peer link accepts. */
  public int maxFrameBytes() {
    return values.get(MAX_FRAME_BYTES);
  }

  /** Returns the cluster ID that a client expects, or an empty string to accept any cluster. */
  public String clusterId() {
    return values.get(CLUSTER_ID);
  }

  /** Returns how long a connection may be idle before a keep-alive ping is sent. */
  public Duration keepAlive() {
    return values.get(KEEP_ALIVE);
  }

  /** Returns the timeout for one connection attempt of a peer link. */
  public Duration connectTimeout() {
    return values.get(CONNECT_TIMEOUT);
  }

  /** Returns the upper bound of a peer link's reconnect backoff, before jitter. */
  public Duration longestPause() {
    return values.get(LONGEST_PAUSE);
  }

  /** Returns the maximum number of bytes queued on a peer link. */
  public int maxQueuedBytes() {
    return maxQueuedBytes(HeapShare.WHOLE);
  }

  int maxQueuedBytes(HeapShare heap) {
    return values.isSet(MAX_QUEUED_BYTES)
        ? values.get(MAX_QUEUED_BYTES)
        : (int) Share.NETTY_SEND_QUEUE.of(heap);
  }

  /** Returns the keyspace for RESP and JSON-lines requests that do not specify one. */
  public String defaultKeyspace() {
    return values.get(DEFAULT_KEYSPACE);
  }

  /** Returns the timeout for RESP and JSON-lines requests, which carry no deadline. */
  public Duration textTimeout() {
    return values.get(TEXT_TIMEOUT);
  }

  /**
   * Returns the memory limit in bytes for the incomplete requests and unsent responses of all
   * connections of a listener, or 0 for the default.
   */
  public long heldBytes() {
    return values.get(HELD_BYTES);
  }

  /** Returns the TLS configuration for clients and peer connections, or null for plaintext. */
  public @Nullable Tls tls() {
    return tls;
  }

  /** A builder of {@link NettyOptions}. Not thread-safe. */
  public static final class Builder {
    private OptionValues values = OptionValues.NONE;
    private @Nullable Tls tls;

    private Builder() {}

    /** Sets the source of time, scheduling and randomness; by default {@link Platform#system}. */
    public Builder platform(Platform platform) {
      return with(Setting.PLATFORM, platform);
    }

    /**
     * Sets the number of event loops, at least 1. The default is one per processor for a server,
     * and at most two for a client or a peer transport.
     */
    public Builder threads(int count) {
      return with(THREADS, count);
    }

    /** Sets whether to use native epoll where it is available (the default) or always NIO. */
    public Builder epoll(boolean wanted) {
      return with(EPOLL, wanted);
    }

    /**
     * Sets the maximum size of a frame that a client or a peer link accepts. The default is 20 MiB
     * and the minimum 4 KiB.
     */
    public Builder maxFrameBytes(int bytes) {
      return with(MAX_FRAME_BYTES, bytes);
    }

    /**
     * Sets the ID of the cluster that a client expects; nodes of other clusters reject the
     * connection. By default any cluster is accepted.
     */
    public Builder clusterId(String id) {
      return with(CLUSTER_ID, id);
    }

    /**
     * Sets how long a connection may be idle before a keep-alive ping is sent. The connection is
     * closed if no data arrives within the same time after the ping. The default is 15 seconds.
     */
    public Builder keepAlive(Duration pause) {
      return with(KEEP_ALIVE, pause);
    }

    /** Sets the timeout for one connection attempt of a peer link. The default is 2 seconds. */
    public Builder connectTimeout(Duration timeout) {
      return with(CONNECT_TIMEOUT, timeout);
    }

    /**
     * Sets the upper bound of a peer link's exponential reconnect backoff. Random jitter can add up
     * to the same amount. The default is 1 second.
     */
    public Builder longestPause(Duration pause) {
      return with(LONGEST_PAUSE, pause);
    }

    /**
     * Sets how many bytes may be queued on a peer link before further messages are dropped. The
     * default is 1/16 of the heap or of the direct memory, whichever is smaller, and at most 32
     * MiB. An empty queue accepts a message of any size.
     */
    public Builder maxQueuedBytes(int bytes) {
      return with(MAX_QUEUED_BYTES, bytes);
    }

    /**
     * Sets the keyspace for RESP and JSON-lines requests that do not specify one. The default is
     * {@link Kv#DEFAULT_KEYSPACE}.
     */
    public Builder defaultKeyspace(String name) {
      return with(DEFAULT_KEYSPACE, name);
    }

    /** Sets the timeout for RESP and JSON-lines requests. The default is 10 seconds. */
    public Builder textTimeout(Duration timeout) {
      return with(TEXT_TIMEOUT, timeout);
    }

    /**
     * Sets the memory limit in bytes for the incomplete requests and unsent responses of all
     * connections of a listener. The default is a quarter of the heap or of the direct memory,
     * whichever is smaller. The effective limit is at least twice the listener's maximum frame
     * size, if that is within two thirds of the direct memory.
     */
    public Builder heldBytes(long bytes) {
      return with(HELD_BYTES, bytes);
    }

    /**
     * Enables TLS for a client, or for all traffic between nodes. The remote certificate must be
     * signed by a trusted CA and match the host name. A listener for clients uses {@link
     * dev.quoin.kv.spi.transport.ListenOptions#tls} instead. The default, null, disables TLS.
     */
    public Builder tls(@Nullable Tls certificates) {
      tls = certificates;
      return this;
    }

    private <T> Builder with(Setting<T> setting, T value) {
      values = values.with(setting, value);
      return this;
    }

    /** Returns options with the current settings. */
    public NettyOptions build() {
      return new NettyOptions(this);
    }
  }
}
