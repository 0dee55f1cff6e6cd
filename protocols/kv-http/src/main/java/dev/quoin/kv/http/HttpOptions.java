package dev.quoin.kv.http;

import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.SettingsReader;
import java.time.Duration;
import java.util.Collection;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/** Immutable options for an {@link HttpTransport}. {@link #defaults} suits most applications. */
public final class HttpOptions {
  private static final HttpOptions DEFAULTS = builder().build();

  private final Platform platform;
  private final int threads;
  private final long heldBytes;
  private final Duration timeout;
  private final Set<String> hosts;

  private HttpOptions(Builder builder) {
    this.platform = builder.platform;
    this.threads = builder.threads;
    this.heldBytes = builder.heldBytes;
    this.timeout = builder.timeout;
    this.hosts = builder.hosts;
  }

  /** Returns the default options. */
  public static HttpOptions defaults() {
    return DEFAULTS;
  }

  /** Returns a builder with the default options. */
  public static Builder builder() {
    return new Builder();
  }

  Platform platform() {
    return platform;
  }

  int threads() {
    return threads;
  }

  long heldBytes() {
    return heldBytes;
  }

  Duration timeout() {
    return timeout;
  }

  Set<String> hosts() {
    return hosts;
  }

  /** A builder of {@link HttpOptions}. Not thread-safe. */
  public static final class Builder {
    private Platform platform = Platform.system();
    private int threads = Runtime.getRuntime().availableProcessors();
    private long heldBytes;
    private Duration timeout = Duration.ofSeconds(10);
    private Set<String> hosts = Set.of();

    private Builder() {}

    /** Sets the source of time and scheduling; by default {@link Platform#system}. */
    public Builder platform(Platform platform) {
      this.platform = platform;
      return this;
    }

    /** Sets the number of event loops per listener, at least 1; by default one per processor. */
    public Builder threads(int count) {
      threads = Math.toIntExact(SettingsReader.inRange("threads", count, 1, Integer.MAX_VALUE));
      return this;
    }

    /**
     * Sets the memory limit in bytes for the incomplete requests and unsent responses of all
     * connections of a listener. The default, 0, means a quarter of the heap or of the direct
     * memory, whichever is smaller. The effective limit is at least twice the listener's maximum
     * frame size, if that is within two thirds of the direct memory.
     */
    public Builder heldBytes(long bytes) {
      heldBytes = SettingsReader.inRange("heldBytes", bytes, 0, Long.MAX_VALUE);
      return this;
    }

    /**
     * Sets the timeout for requests without a {@code timeout} parameter, from 1 millisecond to 1
     * hour. The default is 10 seconds.
     */
    public Builder timeout(Duration time) {
      SettingsReader.inRange("timeout", time.toMillis(), 1, HttpCall.MAX_TIMEOUT.toMillis());
      timeout = time;
      return this;
    }

    /**
     * Sets additional host names, without ports, that browsers and loopback clients may use to
     * reach the node. IP addresses, {@code localhost} and the listener's own host name are always
     * allowed. Other names are rejected to prevent DNS rebinding attacks.
     */
    public Builder hosts(Collection<String> names) {
      hosts =
          names.stream()
              .map(name -> name.toLowerCase(Locale.ROOT))
              .collect(Collectors.toUnmodifiableSet());
      return this;
    }

    /** Returns options with the current settings. */
    public HttpOptions build() {
      return new HttpOptions(this);
    }
  }
}
