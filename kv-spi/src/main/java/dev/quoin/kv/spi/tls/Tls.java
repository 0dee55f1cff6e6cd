package dev.quoin.kv.spi.tls;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.Scheduler;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * TLS 1.3 with the certificates of some files, for all connections of one end. The files are looked
 * at each second: connections made after a change go by it, those there are stay. What makes no
 * sense then is logged and changes nothing. Thread-safe; needs no closing.
 */
public final class Tls {
  /** The only version that is spoken. */
  public static final String VERSION = "TLSv1.3";

  private static final Logger LOG = System.getLogger(Tls.class.getName());
  private static final Duration PAUSE = Duration.ofSeconds(1);
  private static final Duration WARNING = Duration.ofDays(14);
  private static final Duration AGAIN = Duration.ofDays(1);
  private static final int HANDSHAKE_BYTES = 128 << 10;
  private static final int HANDSHAKE_FLIGHTS = 8;

  private final TlsFiles files;
  private final Platform platform;
  private volatile SSLContext context;

  // For one look at a time.
  private TlsContent content;
  private @Nullable String complaint;
  private @Nullable Instant end;
  private long warnedMillis;

  private Tls(TlsFiles files, Platform platform) {
    this.files = files;
    this.platform = platform;
    this.content = TlsContent.read(files, platform.files());
    this.context = content.context(files);
    this.end = content.end(files);
    warnOfEnd();
  }

  /**
   * Reads the files.
   *
   * @throws KvException INVALID_ARGUMENT with the name of a file that cannot be read or makes no
   *     sense, and what was expected
   */
  public static Tls open(TlsFiles files) {
    return open(files, Platform.system());
  }

  /** Reads the files as {@link #open(TlsFiles)}, in another world. */
  public static Tls open(TlsFiles files, Platform platform) {
    Tls tls = new Tls(files, platform);
    watch(platform.scheduler(), new WeakReference<>(tls));
    return tls;
  }

  /** Goes on for as long as somebody holds what is watched: so nobody has to close it. */
  private static void watch(Scheduler scheduler, WeakReference<Tls> watched) {
    scheduler.schedule(
        () -> {
          Tls tls = watched.get();
          if (tls != null) {
            tls.look();
            watch(scheduler, watched);
          }
        },
        PAUSE);
  }

  private void look() {
    try {
      TlsContent found = TlsContent.read(files, platform.files());
      if (!found.equals(content)) {
        context = found.context(files);
        content = found;
        end = found.end(files);
        LOG.log(Level.INFO, "new connections go by the changed certificates: {0}", files);
      }
      complaint = null;
      warnOfEnd();
    } catch (RuntimeException e) {
      String why = String.valueOf(e.getMessage());
      if (!why.equals(complaint)) {
        complaint = why;
        LOG.log(Level.WARNING, "the earlier certificates stay in force, as of {0}", why);
      }
    }
  }

  /** Says once a day that the own certificate ends soon: others connect no more from then on. */
  private void warnOfEnd() {
    long now = platform.clock().wallMillis();
    if (end != null
        && end.toEpochMilli() - now < WARNING.toMillis()
        && now - warnedMillis > AGAIN.toMillis()) {
      warnedMillis = now;
      LOG.log(
          Level.WARNING,
          "the certificate in {0} is valid until {1}; replace the file, no restart is needed",
          files.certificate(),
          end);
    }
  }

  /**
   * Checks that the own certificate, if there is one, is valid now.
   *
   * @throws KvException INVALID_ARGUMENT if it has expired or is not valid yet
   */
  public void checkValidity() {
    Path file = files.certificate();
    if (file == null) {
      return;
    }
    Instant now = Instant.ofEpochMilli(platform.clock().wallMillis());
    X509Certificate own =
        Pem.certificates(
            file, TlsContent.read(files, platform.files()).certificate().toByteArray())[0];
    if (now.isAfter(own.getNotAfter().toInstant())
        || now.isBefore(own.getNotBefore().toInstant())) {
      throw KvException.notApplied(
          ErrorCode.INVALID_ARGUMENT,
          "the certificate in %s is not valid now, only from %s to %s; replace it"
              .formatted(file, own.getNotBefore().toInstant(), own.getNotAfter().toInstant()));
    }
  }

  /**
   * Checks that a node with the same files would accept this one, both as its server and as its
   * client. Runs a handshake in memory.
   *
   * @param host the name or address by which other nodes reach this one
   * @throws KvException INVALID_ARGUMENT with the reason
   */
  public void checkAsPeer(String host) {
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
              .formatted(files.certificate(), e.getMessage(), files.authority(), host),
          e);
    }
  }

  /** Continues a handshake until the engine needs more input than there is. */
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

  /** Returns what connections made now go by; another one after a change of the files. */
  public SSLContext context() {
    return context;
  }

  /** Returns whether the other end must have a certificate of an authority. */
  public boolean verifies() {
    return files.authority() != null;
  }

  /** Returns the engine of a connection that was taken. */
  public SSLEngine accepting() {
    SSLEngine engine = context.createSSLEngine();
    engine.setUseClientMode(false);
    engine.setNeedClientAuth(verifies());
    engine.setEnabledProtocols(new String[] {VERSION});
    return engine;
  }

  /**
   * Returns the engine of a connection that is made.
   *
   * @param host the name or address for which the other end must have a certificate
   */
  public SSLEngine connecting(String host, int port) {
    SSLEngine engine = context.createSSLEngine(host, port);
    engine.setUseClientMode(true);
    engine.setEnabledProtocols(new String[] {VERSION});
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    engine.setSSLParameters(parameters);
    return engine;
  }

  /** Returns the verified certificate of the other end, or null if it has shown none. */
  public static @Nullable X509Certificate certificate(SSLSession session) {
    try {
      return session.getPeerCertificates()[0] instanceof X509Certificate shown ? shown : null;
    } catch (SSLPeerUnverifiedException e) {
      return null;
    }
  }

  /**
   * Returns whom the verified certificate of the other end names, as {@code CN=alice,O=Example}, or
   * null if it has shown none.
   */
  public static @Nullable String subject(SSLSession session) {
    try {
      return session.getPeerPrincipal().getName();
    } catch (SSLPeerUnverifiedException e) {
      return null;
    }
  }
}
