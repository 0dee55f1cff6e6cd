package dev.quoin.kv.spi.tls;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.Platform;
import java.nio.ByteBuffer;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The TLS 1.3 configuration of a client or server, loaded from PEM files. The files are checked
 * every second. A change applies to new connections and leaves existing ones alone. If the changed
 * files are invalid, a warning is logged and the previous certificates stay in use. Instances are
 * thread-safe and need no closing.
 */
public final class Tls {
  /** The only supported protocol version. */
  public static final String VERSION = "TLSv1.3";

  private static final int HANDSHAKE_BYTES = 128 << 10;
  private static final int HANDSHAKE_FLIGHTS = 8;

  private final Supplier<SSLContext> context;
  private final @Nullable WatchedFiles files;

  private Tls(Supplier<SSLContext> context, @Nullable WatchedFiles files) {
    this.context = context;
    this.files = files;
  }

  /**
   * Returns the configuration of a client whose certificates come from elsewhere, such as a key
   * store. The supplier is called for each new connection, on a background thread. If it throws or
   * exceeds the connect timeout, that connection attempt fails.
   */
  public static Tls client(Supplier<SSLContext> context) {
    return new Tls(Objects.requireNonNull(context, "context"), null);
  }

  /**
   * Loads the given files and starts watching them for changes.
   *
   * @throws KvException {@code INVALID_ARGUMENT} if a file is unreadable or invalid
   */
  public static Tls open(TlsFiles files) {
    return open(files, Platform.system());
  }

  /** Loads the files like {@link #open(TlsFiles)}, using the given platform. */
  public static Tls open(TlsFiles files, Platform platform) {
    WatchedFiles watched = WatchedFiles.open(files, platform);
    return new Tls(() -> watched.material().context(), watched);
  }

  /**
   * Checks that the local certificate, if there is one, and its issuers are currently valid.
   *
   * @throws KvException {@code INVALID_ARGUMENT} if one has expired or is not valid yet
   */
  public void checkValidity() {
    if (files != null) {
      files.checkValidity();
    }
  }

  /**
   * Checks that a node with the same files would accept this node as both a server and a client, by
   * running a handshake in memory.
   *
   * @param host the host name or address by which other nodes reach this one
   * @throws KvException {@code INVALID_ARGUMENT} if the handshake fails
   */
  public void checkAsPeer(String host) {
    if (files == null) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT, "a node needs TLS files, not the context of a client");
    }
    SSLEngine[] ends = {connecting(host, 0), accepting()};
    ByteBuffer[] sent = {
      ByteBuffer.allocate(HANDSHAKE_BYTES), ByteBuffer.allocate(HANDSHAKE_BYTES)
    };
    try {
      ends[0].beginHandshake();
      ends[1].beginHandshake();
      for (int flight = 0; flight < HANDSHAKE_FLIGHTS; flight++) {
        advance(ends[flight % 2], sent[1 - flight % 2], sent[flight % 2]);
      }
    } catch (SSLException e) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "other nodes would reject the certificate in %s: %s. It must be issued by the CA in %s for %s, and allow both serverAuth and clientAuth"
              .formatted(
                  files.paths().certificate(), e.getMessage(), files.paths().authority(), host),
          e);
    }
  }

  /** Advances a handshake until the engine needs more input than is available. */
  private static void advance(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
    ByteBuffer nothing = ByteBuffer.allocate(engine.getSession().getApplicationBufferSize());
    in.flip();
    for (boolean more = true; more; ) {
      switch (engine.getHandshakeStatus()) {
        case NEED_TASK -> engine.getDelegatedTask().run();
        case NEED_WRAP ->
            more =
                engine.wrap(ByteBuffer.allocate(0), out).getStatus() == SSLEngineResult.Status.OK;
        case NEED_UNWRAP ->
            more = engine.unwrap(in, nothing).getStatus() == SSLEngineResult.Status.OK;
        default -> more = false;
      }
    }
    in.compact();
  }

  /** Returns the context for new connections, which is replaced when the files change. */
  public SSLContext context() {
    return context.get();
  }

  /** Returns the contents of the files for new connections, or null if this has no files. */
  public @Nullable TlsMaterial material() {
    return files == null ? null : files.material();
  }

  /**
   * Returns the certificates for new connections: the local chain, then the trusted CAs. A CA
   * certificate is left out if its file also has a later one with the same subject and key. The
   * list is empty if this has no files.
   */
  public List<LoadedCertificate> certificates() {
    return files == null ? List.of() : files.material().certificates();
  }

  /** Returns whether the latest reload failed, so that the files could not be opened again. */
  public boolean hasInvalidFiles() {
    return files != null && files.hasInvalidFiles();
  }

  /** Returns whether a CA is configured, so that the peer must present a certificate it issued. */
  public boolean verifies() {
    return files != null && files.paths().authority() != null;
  }

  /** Returns a server-side engine for an accepted connection. */
  public SSLEngine accepting() {
    SSLEngine engine = context().createSSLEngine();
    engine.setUseClientMode(false);
    engine.setNeedClientAuth(verifies());
    engine.setEnabledProtocols(new String[] {VERSION});
    return engine;
  }

  /**
   * Returns a client-side engine for an outgoing connection.
   *
   * @param host the host name or address that the server's certificate must match
   */
  public SSLEngine connecting(String host, int port) {
    SSLEngine engine = context().createSSLEngine(host, port);
    engine.setUseClientMode(true);
    engine.setEnabledProtocols(new String[] {VERSION});
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    engine.setSSLParameters(parameters);
    return engine;
  }

  /** Returns the peer's verified certificate, or null if it presented none. */
  public static @Nullable X509Certificate certificate(SSLSession session) {
    try {
      return session.getPeerCertificates()[0] instanceof X509Certificate presented
          ? presented
          : null;
    } catch (SSLPeerUnverifiedException e) {
      return null;
    }
  }

  /**
   * Returns the subject of the peer's verified certificate, such as {@code CN=alice,O=Example}, or
   * null if it presented none.
   */
  public static @Nullable String subject(SSLSession session) {
    try {
      return session.getPeerPrincipal().getName();
    } catch (SSLPeerUnverifiedException e) {
      return null;
    }
  }
}
