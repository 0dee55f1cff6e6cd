package dev.quoin.kv.transport.netty;

import dev.quoin.kv.Kv;
import dev.quoin.kv.netty.text.TextConnection;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.SettingsReader;
import dev.quoin.kv.spi.tls.Tls;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** How a {@link NettyTransport} is made. Immutable; {@link #defaults} is enough to begin with. */
public final class NettyOptions {
  /** The longest frame that a client or a link takes unless told otherwise. */
  public static final int DEFAULT_MAX_FRAME_BYTES = 20 << 20;

  private static final int LEAST_FRAME_BYTES = 4 << 10;
  private static final NettyOptions DEFAULTS = builder().build();

  private final Platform platform;
  private final int threads;
  private final boolean epoll;
  private final int maxFrameBytes;
  private final String clusterId;
  private final Duration keepAlive;
  private final Duration connectTimeout;
  private final Duration longestPause;
  private final int maxQueuedBytes;
  private final String defaultKeyspace;
  private final Duration textTimeout;
  private final long heldBytes;
  private final @Nullable Tls tls;

  private NettyOptions(Builder builder) {
    this.platform = builder.platform;
    this.threads = builder.threads;
    this.epoll = builder.epoll;
    this.maxFrameBytes = builder.maxFrameBytes;
    this.clusterId = builder.clusterId;
    this.keepAlive = builder.keepAlive;
    this.connectTimeout = builder.connectTimeout;
    this.longestPause = builder.longestPause;
    this.maxQueuedBytes = builder.maxQueuedBytes;
    this.defaultKeyspace = builder.defaultKeyspace;
    this.textTimeout = builder.textTimeout;
    this.heldBytes = builder.heldBytes;
    this.tls = builder.tls;
  }

  /** Returns the options unless told otherwise. */
  public static NettyOptions defaults() {
    return DEFAULTS;
  }

  /** Returns a builder with the default options. */
  public static Builder builder() {
    return new Builder();
  }

  /** Returns the world the transport lives in. */
  public Platform platform() {
    return platform;
  }

  /** Returns how many event loops there are, or {@code usual} if that was left open. */
  int threadsOr(int usual) {
    return threads == 0 ? usual : threads;
  }

  /** Returns whether native epoll is used where there is one. */
  public boolean epoll() {
    return epoll;
  }

  /** Returns the longest frame in bytes that a client takes. */
  public int maxFrameBytes() {
    return maxFrameBytes;
  }

  /** Returns the cluster that a client means, or empty for whichever it is. */
  public String clusterId() {
    return clusterId;
  }

  /** Returns after how long a silence the other side is asked whether it is there. */
  public Duration keepAlive() {
    return keepAlive;
  }

  /** Returns how long a link may take to connect. */
  public Duration connectTimeout() {
    return connectTimeout;
  }

  /** Returns the longest pause between two attempts of a link to connect. */
  public Duration longestPause() {
    return longestPause;
  }

  /** Returns how many bytes may wait on a link. */
  public int maxQueuedBytes() {
    return maxQueuedBytes;
  }

  /** Returns the keyspace of requests by a protocol of text that name none. */
  public String defaultKeyspace() {
    return defaultKeyspace;
  }

  /** Returns how long a request by a protocol of text may take, as those say no deadline. */
  public Duration textTimeout() {
    return textTimeout;
  }

  /**
   * Returns how many bytes the connections of a listener may hold together of requests that are not
   * whole and of answers that are not read, or 0 for a quarter of what the heap may take.
   */
  public long heldBytes() {
    return heldBytes;
  }

  /** Returns by which certificates a client or a link speaks TLS, or null for none. */
  public @Nullable Tls tls() {
    return tls;
  }

  /** Collects options. Not thread-safe. */
  public static final class Builder {
    private Platform platform = Platform.system();
    private int threads;
    private boolean epoll = true;
    private int maxFrameBytes = DEFAULT_MAX_FRAME_BYTES;
    private String clusterId = "";
    private Duration keepAlive = Duration.ofSeconds(15);
    private Duration connectTimeout = Duration.ofSeconds(2);
    private Duration longestPause = Duration.ofSeconds(1);
    private int maxQueuedBytes = 32 << 20;
    private String defaultKeyspace = Kv.DEFAULT_KEYSPACE;
    private Duration textTimeout = TextConnection.REQUEST_TIMEOUT;
    private long heldBytes;
    private @Nullable Tls tls;

    private Builder() {}

    /** Sets the world the transport lives in, by default the real one. */
    public Builder platform(Platform world) {
      platform = world;
      return this;
    }

    /**
     * Sets how many event loops there are: by default one per processor for a server, at most two
     * for a client and for peers.
     */
    public Builder threads(int count) {
      threads = Math.toIntExact(SettingsReader.inRange("threads", count, 1, Long.MAX_VALUE));
      return this;
    }

    /** Sets whether native epoll is used where there is one, as it is by default, or only NIO. */
    public Builder epoll(boolean wanted) {
      epoll = wanted;
      return this;
    }

    /** Sets the longest frame that a client takes, by default 20 MiB, at least 4 KiB. */
    public Builder maxFrameBytes(int bytes) {
      maxFrameBytes =
          Math.toIntExact(
              SettingsReader.inRange("maxFrameBytes", bytes, LEAST_FRAME_BYTES, Long.MAX_VALUE));
      return this;
    }

    /** Sets the cluster that a client means; a node of another one refuses it. */
    public Builder clusterId(String id) {
      clusterId = id;
      return this;
    }

    /** Sets after how long a silence the other side is asked, by default 15 seconds. */
    public Builder keepAlive(Duration pause) {
      SettingsReader.inRange("keepAlive in ms", pause.toMillis(), 1, Long.MAX_VALUE);
      keepAlive = pause;
      return this;
    }

    /** Sets how long a link may take to connect, by default 2 seconds. */
    public Builder connectTimeout(Duration timeout) {
      SettingsReader.inRange("connectTimeout in ms", timeout.toMillis(), 1, Long.MAX_VALUE);
      connectTimeout = timeout;
      return this;
    }

    /** Sets the longest pause between two attempts of a link to connect, by default 1 second. */
    public Builder longestPause(Duration pause) {
      SettingsReader.inRange("longestPause in ms", pause.toMillis(), 1, Long.MAX_VALUE);
      longestPause = pause;
      return this;
    }

    /** Sets how many bytes may wait on a link before messages are dropped, by default 32 MiB. */
    public Builder maxQueuedBytes(int bytes) {
      maxQueuedBytes =
          Math.toIntExact(SettingsReader.inRange("maxQueuedBytes", bytes, 1, Long.MAX_VALUE));
      return this;
    }

    /** Sets the keyspace of requests by a protocol of text that name none. */
    public Builder defaultKeyspace(String name) {
      defaultKeyspace = name;
      return this;
    }

    /** Sets how long a request by a protocol of text may take, by default 10 seconds. */
    public Builder textTimeout(Duration timeout) {
      SettingsReader.inRange("textTimeout in ms", timeout.toMillis(), 1, Long.MAX_VALUE);
      textTimeout = timeout;
      return this;
    }

    /**
     * Sets how many bytes the connections of a listener may hold together of requests that are not
     * whole and of answers that are not read: by default a quarter of what the heap may take, and
     * always enough for two of the longest requests.
     */
    public Builder heldBytes(long bytes) {
      heldBytes = SettingsReader.inRange("heldBytes", bytes, 1, Long.MAX_VALUE);
      return this;
    }

    /**
     * Has a client, or all that nodes say to each other, speak TLS: to those whose certificate is
     * of the authority and names the host that is connected to. A listener for clients goes by its
     * {@link dev.quoin.kv.spi.transport.ListenOptions#tls}. Null is for none, as it is by default.
     */
    public Builder tls(@Nullable Tls certificates) {
      tls = certificates;
      return this;
    }

    /** Returns the options collected. */
    public NettyOptions build() {
      return new NettyOptions(this);
    }
  }
}
