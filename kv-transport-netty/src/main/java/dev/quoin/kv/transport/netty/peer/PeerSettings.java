package dev.quoin.kv.transport.netty.peer;

import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.tls.Tls;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The settings shared by all peer links of a node.
 *
 * @param platform supplies the clock, scheduler and randomness
 * @param maxFrameBytes the maximum size of an incoming frame
 * @param keepAlive the idle time after which a ping is sent
 * @param connectTimeout the timeout of one connection attempt
 * @param longestPause the upper bound of the reconnect backoff
 * @param maxQueuedBytes the maximum number of bytes queued on a link
 * @param tls the TLS configuration, or null for plaintext
 * @param heap sizes the listener's buffers
 */
public record PeerSettings(
    Platform platform,
    int maxFrameBytes,
    Duration keepAlive,
    Duration connectTimeout,
    Duration longestPause,
    int maxQueuedBytes,
    @Nullable Tls tls,
    HeapShare heap) {}
