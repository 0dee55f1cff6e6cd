package dev.quoin.kv.spi.tls;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * A certificate in the files of a {@link Tls}. Immutable.
 *
 * @param isAuthority whether it is from the CA file rather than the certificate file
 * @param isInLocalChain whether it is the local certificate or one of its issuers, so that peers
 *     may reject this side once it has expired
 */
public record LoadedCertificate(
    X509Certificate certificate, boolean isAuthority, boolean isInLocalChain) {
  private static final Duration WARNING_PERIOD = Duration.ofDays(14);

  /** Lists a chain and the trusted CAs, without the CA certificates that have been renewed. */
  static List<LoadedCertificate> of(List<X509Certificate> chain, List<X509Certificate> trusted) {
    List<X509Certificate> authorities =
        trusted.stream()
            .distinct()
            .filter(ca -> trusted.stream().noneMatch(other -> renews(other, ca)))
            .toList();
    // The CA file may hold intermediate certificates too, so the chain can continue there.
    List<X509Certificate> local = new ArrayList<>(chain);
    for (int i = 0; i < local.size(); i++) {
      for (X509Certificate ca : authorities) {
        if (!local.contains(ca) && hasIssued(ca, local.get(i))) {
          local.add(ca);
        }
      }
    }
    List<LoadedCertificate> all = new ArrayList<>();
    chain.stream().distinct().forEach(each -> all.add(new LoadedCertificate(each, false, true)));
    authorities.forEach(ca -> all.add(new LoadedCertificate(ca, true, local.contains(ca))));
    return List.copyOf(all);
  }

  private static boolean renews(X509Certificate newer, X509Certificate older) {
    return newer.getSubjectX500Principal().equals(older.getSubjectX500Principal())
        && newer.getPublicKey().equals(older.getPublicKey())
        && newer.getNotAfter().toInstant().isAfter(older.getNotAfter().toInstant());
  }

  private static boolean hasIssued(X509Certificate ca, X509Certificate issued) {
    if (!issued.getIssuerX500Principal().equals(ca.getSubjectX500Principal())) {
      return false;
    }
    try {
      issued.verify(ca.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      // Another CA with the same name, as while a CA is being replaced.
      return false;
    }
  }

  /** Returns the subject, such as {@code CN=node,O=Example}. */
  public String subject() {
    return certificate.getSubjectX500Principal().getName();
  }

  /** Returns the start of the validity period. */
  public Instant validFrom() {
    return certificate.getNotBefore().toInstant();
  }

  /** Returns the end of the validity period. */
  public Instant validUntil() {
    return certificate.getNotAfter().toInstant();
  }

  /** Returns whether a time is within the validity period. */
  public boolean isValidAt(Instant time) {
    return !time.isBefore(validFrom()) && !time.isAfter(validUntil());
  }

  /** Returns whether the certificate has expired or will within 14 days. */
  public boolean needsRenewalAt(Instant time) {
    return time.plus(WARNING_PERIOD).isAfter(validUntil());
  }
}
