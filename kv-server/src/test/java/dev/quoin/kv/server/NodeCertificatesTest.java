package dev.quoin.kv.server;

import static java.time.temporal.ChronoUnit.DAYS;
import static java.time.temporal.ChronoUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.internal.status.Facts;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.tls.TlsFiles;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.FreePorts;
import dev.quoin.kv.tck.internal.FakeClock;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("extended")
class NodeCertificatesTest {
  private final Instant start = Instant.now().truncatedTo(SECONDS);
  private final FakeClock clock = new FakeClock();
  private final NodeCertificates certificates = new NodeCertificates("n1", clock);
  @TempDir Path directory;

  private CertificateBuilder builder(String name, int days) {
    return new CertificateBuilder()
        .ecp256()
        .subject("CN=" + name)
        .notBefore(start.minus(10, DAYS))
        .notAfter(start.plus(days, DAYS));
  }

  private X509Bundle root(String name, int days) throws Exception {
    return builder(name, days).setIsCertificateAuthority(true).buildSelfSigned();
  }

  private Path write(String file, X509Bundle... bundles) throws Exception {
    StringBuilder pem = new StringBuilder();
    for (X509Bundle bundle : bundles) {
      X509Certificate certificate = bundle.getCertificate();
      pem.append("-----BEGIN CERTIFICATE-----\n")
          .append(Base64.getMimeEncoder().encodeToString(certificate.getEncoded()))
          .append("\n-----END CERTIFICATE-----\n");
    }
    return Files.writeString(directory.resolve(file), pem);
  }

  private Tls use(X509Bundle[] chain, X509Bundle... trusted) throws Exception {
    Path key = Files.writeString(directory.resolve("node.key"), chain[0].getPrivateKeyPEM());
    TlsFiles files = new TlsFiles(write("node.pem", chain), key, write("ca.pem", trusted));
    clock.setWallMillis(start.toEpochMilli());
    Tls tls = Tls.open(files, Platform.system().withClock(clock));
    certificates.add("tls", "ca", tls);
    return tls;
  }

  private Tls useChain(int leafDays, int intermediateDays, int rootDays) throws Exception {
    X509Bundle root = root("root", rootDays);
    X509Bundle intermediate =
        builder("intermediate", intermediateDays)
            .setIsCertificateAuthority(true)
            .buildIssuedBy(root);
    X509Bundle leaf = builder("leaf", leafDays).buildIssuedBy(intermediate);
    return use(new X509Bundle[] {leaf, intermediate}, root);
  }

  private List<String> factsAt(Instant time, String prefix) {
    clock.setWallMillis(time.toEpochMilli());
    return certificates.facts().entrySet().stream()
        .filter(fact -> fact.getKey().startsWith(prefix))
        .map(Map.Entry::getValue)
        .toList();
  }

  private List<String> warningsAt(Instant time) {
    return factsAt(time, Facts.WARNING);
  }

  private List<String> obstaclesAt(Instant time) {
    return factsAt(time, Facts.UNUSABLE_CERTIFICATE);
  }

  @ParameterizedTest
  @CsvSource({
    "20, 90, 90, leaf, tls.certificate",
    "90, 20, 90, intermediate, tls.certificate",
    "90, 90, 20, root, tls.ca"
  })
  void eachCertificateOfAChainIsAnnouncedAndThenPreventsARestart(
      int leafDays, int intermediateDays, int rootDays, String subject, String setting)
      throws Exception {
    Tls tls = useChain(leafDays, intermediateDays, rootDays);
    Instant end = start.plus(20, DAYS);
    String warning = "certificate \"CN=%s\" of node n1 %s at %s; replace it in the file of %s";
    assertThat(certificates.facts())
        .isEqualTo(Map.of(Facts.CERTIFICATES_VALID_UNTIL, end.toString()));
    assertThat(warningsAt(end.minus(15, DAYS))).isEmpty();
    assertThat(warningsAt(end.minus(13, DAYS)))
        .containsExactly(warning.formatted(subject, "expires", end, setting));
    assertThat(obstaclesAt(end.minusSeconds(3_600))).isEmpty();
    assertThat(obstaclesAt(end.minusSeconds(60))).hasSize(1);
    tls.checkValidity();
    assertThat(obstaclesAt(end.plusSeconds(1)))
        .containsExactly(warning.formatted(subject, "expired", end, setting));
    assertThatThrownBy(tls::checkValidity).hasMessageContaining("CN=" + subject);
  }

  @Test
  void certificateThatIsNotValidYetPreventsARestart() throws Exception {
    useChain(90, 90, 90);
    assertThat(obstaclesAt(start.minus(11, DAYS)))
        .hasSize(3)
        .allMatch(obstacle -> obstacle.contains("is not valid before"));
  }

  @Test
  void expiredCaOfAnotherChainIsReportedButAllowsARestart() throws Exception {
    X509Bundle root = root("root", 90);
    X509Bundle[] chain = {builder("leaf", 90).buildIssuedBy(root)};
    use(chain, root("root", -1), root).checkValidity();
    assertThat(warningsAt(start)).singleElement().asString().contains("replace or remove");
    assertThat(obstaclesAt(start)).isEmpty();
  }

  @Test
  void caCertificateThatWasRenewedWithItsKeyIsNotReported() throws Exception {
    X509Bundle old = root("root", -1);
    X509Bundle renewed =
        builder("root", 90)
            .setIsCertificateAuthority(true)
            .publicKey(old.getCertificate().getPublicKey())
            .buildIssuedBy(old);
    use(new X509Bundle[] {builder("leaf", 90).buildIssuedBy(old)}, old, renewed);
    assertThat(warningsAt(start)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"localhost, 0", "other.example, 1"})
  void peerCertificateForAnotherHostPreventsARestart(String named, int obstacles) throws Exception {
    X509Bundle root = root("root", 90);
    X509Bundle[] chain = {builder("leaf", 90).addSanDnsName(named).buildIssuedBy(root)};
    certificates.addPeer("peer.tls", use(chain, root), "localhost");
    assertThat(obstaclesAt(start)).hasSize(obstacles);
  }

  @Test
  @Tag("integration")
  void filesThatCannotBeReloadedPreventARestartUntilTheyAreRepaired() throws Exception {
    useChain(90, 90, 90);
    Path key = directory.resolve("node.key");
    String content = Files.readString(key);
    Files.delete(key);
    Awaits.until(() -> !obstaclesAt(start).isEmpty());
    assertThat(obstaclesAt(start)).singleElement().asString().contains("cannot reload");
    Files.writeString(key, content);
    Awaits.until(() -> warningsAt(start).isEmpty());
  }

  @Test
  @Tag("integration")
  void nodeExportsTheExpiryOfItsCurrentCertificatesOnly() throws Exception {
    X509Bundle first = root("first", 5);
    String security =
        """
        quoin.security {
          enabled = true
          tokens.jwks { url = "https://127.0.0.1:%s/keys", ca = "%s" }
        }
        """
            .formatted(FreePorts.next(1), write("issuer.pem", first));
    ProbedNodes nodes = new ProbedNodes();
    try (Node node = nodes.start("one", directory, security)) {
      String series =
          "quoin_server_certificate_expiry_timestamp_seconds{node=\"one\",own=\"false\",serial=\"%s\",setting=\"quoin.security.tokens.jwks.ca\",subject=\"CN=first\"}"
              .formatted(first.getCertificate().getSerialNumber().toString(16));
      assertThat(new Scrape(nodes.probe("one").metrics()).value(series))
          .isEqualTo((double) start.plus(5, DAYS).getEpochSecond());
      assertThat(node.facts().values()).anyMatch(fact -> fact.contains("CN=first"));

      write("issuer.pem", root("second", 90));
      Awaits.until(() -> nodes.probe("one").metrics().contains("CN=second"));
      assertThat(nodes.probe("one").metrics()).doesNotContain("CN=first");
      assertThat(node.facts().values()).noneMatch(fact -> fact.contains("CN="));
    }
  }
}
