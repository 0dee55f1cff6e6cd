package dev.quoin.kv.spi.tls;

import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Explains a failed TLS handshake to the connecting side. */
public final class TlsFailure {
  private TlsFailure() {}

  /** Describes the failure as a phrase to follow the peer's name, such as "has a certificate…". */
  public static String describe(SSLException failure) {
    Throwable expired = find(failure, CertificateExpiredException.class);
    if (expired != null) {
      return "has an expired certificate: " + expired.getMessage();
    }
    Throwable early = find(failure, CertificateNotYetValidException.class);
    if (early != null) {
      return "has a certificate that is not valid yet: " + early.getMessage();
    }
    if (find(failure, CertPathBuilderException.class) != null
        || find(failure, CertPathValidatorException.class) != null) {
      return "has a certificate that was not issued by the configured CA";
    }
    Throwable certificate = find(failure, CertificateException.class);
    if (certificate != null) {
      return "has a certificate that failed verification: " + certificate.getMessage();
    }
    return ("aborted the TLS handshake: %s; check that the port uses TLS 1.3 and, if it requires a"
            + " client certificate, accepts this one")
        .formatted(failure.getMessage());
  }

  private static @Nullable Throwable find(Throwable failure, Class<? extends Throwable> type) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (type.isInstance(each)) {
        return each;
      }
    }
    return null;
  }
}
