package dev.quoin.kv.transport.netty.client;

import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.tls.Tls;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The settings shared by all connections of a client.
 *
 * @param platform supplies the clock for deadlines and the scheduler for DNS lookups
 * @param maxFrameBytes the maximum size of a response frame
 * @param clusterId the expected cluster ID, or empty to accept any cluster
 * @param keepAlive the idle time after which a ping is sent
 * @param tls the TLS configuration, or null for plaintext
 */
public record ClientSettings(
    Platform platform,
    int maxFrameBytes,
    String clusterId,
    Duration keepAlive,
    @Nullable Tls tls) {}
