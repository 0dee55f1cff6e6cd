package dev.quoin.kv.transport.netty;

import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.tls.TlsFiles;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;

/** A certificate authority that writes its PEM files to one directory. */
final class TestCa {
  private final Path directory;
  private final String name;
  private CertificateBuilder.Algorithm algorithm;
  private final X509Bundle root;

  TestCa(Path directory, String name) throws Exception {
    this(directory, name, CertificateBuilder.Algorithm.ecp256);
  }

  TestCa(Path directory, String name, CertificateBuilder.Algorithm algorithm) throws Exception {
    this.algorithm = algorithm;
    this.directory = directory;
    this.name = name;
    this.root =
        valid(Duration.ofDays(365))
            .subject("CN=" + name)
            .setIsCertificateAuthority(true)
            .buildSelfSigned();
    Files.writeString(file(), root.getCertificatePEM());
  }

  private CertificateBuilder valid(Duration fromNow) {
    Instant now = Instant.now();
    return new CertificateBuilder()
        .algorithm(algorithm)
        .notBefore(now.minus(Duration.ofDays(2)))
        .notAfter(now.plus(fromNow));
  }

  /** Sets the key algorithm of the certificates issued from now on. */
  void issueFor(CertificateBuilder.Algorithm other) {
    algorithm = other;
  }

  Path file() {
    return directory.resolve(name + ".pem");
  }

  /** Issues a certificate for localhost. A listener that uses it requires client certificates. */
  TlsFiles files(String subject) throws Exception {
    return files(subject, "localhost", Duration.ofDays(1));
  }

  /** Issues a certificate, overwriting the files of an earlier one with the same subject. */
  TlsFiles files(String subject, String host, Duration fromNow) throws Exception {
    CertificateBuilder builder = valid(fromNow).subject("CN=" + subject).addSanDnsName(host);
    if (host.equals("localhost")) {
      builder.addSanIpAddress("127.0.0.1");
    }
    X509Bundle issued = builder.buildIssuedBy(root);
    Path certificate = directory.resolve(subject + ".pem");
    Path key = directory.resolve(subject + ".key");
    Files.writeString(certificate, issued.getCertificatePEM());
    Files.writeString(key, issued.getPrivateKeyPEM());
    return new TlsFiles(certificate, key, file());
  }

  /** Returns the configuration of a client that trusts this CA and has no certificate. */
  Tls trust() {
    return Tls.open(TlsFiles.authority(file()));
  }

  /** Returns the same files for a listener that does not require client certificates. */
  static TlsFiles noClientAuth(TlsFiles files) {
    return new TlsFiles(files.certificate(), files.key(), null);
  }
}
