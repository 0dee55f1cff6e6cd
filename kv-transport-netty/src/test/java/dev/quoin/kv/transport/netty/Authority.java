package dev.quoin.kv.transport.netty;

import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.tls.TlsFiles;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;

/** Vouches for the certificates of a test, whose files are in one directory. */
final class Authority {
  private final Path directory;
  private final String name;
  private CertificateBuilder.Algorithm algorithm;
  private final X509Bundle own;

  Authority(Path directory, String name) throws Exception {
    this(directory, name, CertificateBuilder.Algorithm.ecp256);
  }

  Authority(Path directory, String name, CertificateBuilder.Algorithm algorithm) throws Exception {
    this.algorithm = algorithm;
    this.directory = directory;
    this.name = name;
    this.own =
        valid(Duration.ofDays(1))
            .subject("CN=" + name)
            .setIsCertificateAuthority(true)
            .buildSelfSigned();
    Files.writeString(file(), own.getCertificatePEM());
  }

  private CertificateBuilder valid(Duration fromNow) {
    Instant now = Instant.now();
    return new CertificateBuilder()
        .algorithm(algorithm)
        .notBefore(now.minus(Duration.ofDays(2)))
        .notAfter(now.plus(fromNow));
  }

  /** Issues further certificates for keys of another kind than the authority's own. */
  void issueFor(CertificateBuilder.Algorithm other) {
    algorithm = other;
  }

  Path file() {
    return directory.resolve(name + ".pem");
  }

  /** Returns the files of a certificate for this machine, of which the other end needs one too. */
  TlsFiles files(String subject) throws Exception {
    return files(subject, "localhost", Duration.ofDays(1));
  }

  /** Returns the files of a new certificate, in the place of an earlier one of that subject. */
  TlsFiles files(String subject, String host, Duration fromNow) throws Exception {
    CertificateBuilder builder = valid(fromNow).subject("CN=" + subject).addSanDnsName(host);
    if (host.equals("localhost")) {
      builder.addSanIpAddress("127.0.0.1");
    }
    X509Bundle issued = builder.buildIssuedBy(own);
    Path certificate = directory.resolve(subject + ".pem");
    Path key = directory.resolve(subject + ".key");
    Files.writeString(certificate, issued.getCertificatePEM());
    Files.writeString(key, issued.getPrivateKeyPEM());
    return new TlsFiles(certificate, key, file());
  }

  /** Returns what a client needs that shows no certificate. */
  Tls trust() {
    return Tls.open(TlsFiles.authority(file()));
  }

  /** Returns the same files for a listener that takes clients without a certificate. */
  static TlsFiles forAnybody(TlsFiles files) {
    return new TlsFiles(files.certificate(), files.key(), null);
  }
}
