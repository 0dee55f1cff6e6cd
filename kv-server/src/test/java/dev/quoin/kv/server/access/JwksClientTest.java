package dev.quoin.kv.server.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.quoin.kv.KvException;
import dev.quoin.kv.server.config.JwksConfig;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.tls.TlsFiles;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.FreePorts;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.OctJwkGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("extended")
class JwksClientTest {
  private static final Duration LONG = Duration.ofMinutes(1);

  @TempDir Path directory;

  private static JwksClient client(URI url, Path ca, Path bearer) {
    return new JwksClient(new JwksConfig(url, ca, bearer, LONG, LONG), Platform.system());
  }

  private static X509Bundle newCa() throws Exception {
    return new CertificateBuilder()
        .subject("CN=ca")
        .setIsCertificateAuthority(true)
        .buildSelfSigned();
  }

  private JwksServer secure(X509Bundle issuerCa, String address) throws Exception {
    X509Bundle issued =
        new CertificateBuilder()
            .subject("CN=issuer")
            .addSanIpAddress(address)
            .buildIssuedBy(issuerCa);
    Path pem = write("server.pem", issued.getCertificatePEM() + issued.getPrivateKeyPEM());
    JwksServer server = JwksServer.secure(Tls.open(new TlsFiles(pem, pem, null)).context());
    server.publish(JwksServer.key("one"));
    return server;
  }

  private Path write(String name, String content) throws IOException {
    return Files.writeString(directory.resolve(name), content);
  }

  @Test
  void jwksFetchSendsTheCurrentBearerTokenToATrustedServer() throws Exception {
    X509Bundle issuerCa = newCa();
    try (JwksServer server = secure(issuerCa, "127.0.0.1")) {
      JwksClient client =
          client(
              server.url(),
              write("ca.pem", issuerCa.getCertificatePEM()),
              write("token", "first\n"));
      assertThat(server.requests).isEmpty();
      assertThat(client.fetch().keys()).extracting(JsonWebKey::getKeyId).containsExactly("one");
      write("token", "\uFEFFsecond\r\n");
      client.fetch();
      assertThat(server.requests).containsExactly("Bearer first", "Bearer second");
    }
  }

  @Test
  void jwksFetchFailsUntilTheServersCaIsAddedToTheCaFile() throws Exception {
    X509Bundle issuerCa = newCa();
    try (JwksServer server = secure(issuerCa, "127.0.0.1")) {
      JwksClient client = client(server.url(), write("ca.pem", newCa().getCertificatePEM()), null);
      assertThatThrownBy(client::fetch).hasMessageContaining("its CA must be in jwks.ca");
      assertThatThrownBy(client(server.url(), null, null)::fetch)
          .hasMessageContaining("TLS failed");
      assertThat(server.requests).isEmpty();
      write("ca.pem", issuerCa.getCertificatePEM());
      Awaits.until("the new CA is trusted", () -> catchThrowable(client::fetch) == null);
    }
  }

  @Test
  void jwksFetchRejectsACertificateForAnotherHost() throws Exception {
    X509Bundle issuerCa = newCa();
    try (JwksServer server = secure(issuerCa, "127.0.0.2")) {
      JwksClient client = client(server.url(), write("ca.pem", issuerCa.getCertificatePEM()), null);
      assertThatThrownBy(client::fetch).hasMessageContaining("must match the host name");
    }
  }

  @Test
  void jwksClientRejectsUnusableCaAndBearerFilesBeforeTheFirstFetch() throws Exception {
    URI url = URI.create("https://127.0.0.1:" + FreePorts.next(1));
    Path missing = directory.resolve("missing");
    assertThatThrownBy(() -> client(url, missing, null)).hasMessageContaining("missing");
    assertThatThrownBy(() -> client(url, null, missing))
        .hasMessageContaining("bearer-file: cannot read");
    for (String content : new String[] {"", "Bearer sesame", "sesame\nsesame"}) {
      assertThatThrownBy(() -> client(url, null, write("token", content)))
          .isInstanceOf(KvException.class)
          .hasMessageContaining("must contain only the token")
          .hasMessageNotContaining("sesame");
    }
    assertThatThrownBy(client(url, null, null)::fetch)
        .hasMessageContaining("does not accept connections");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "401 | '' | HTTP 401; set jwks.bearer-file",
        "302 | '' | redirects are not followed",
        "500 | {\"keys\":[]} | HTTP 500",
        "200 | '' | not a JWKS",
        "200 | <html/> | not a JWKS",
        "200 | {\"keys\":7} | not a JWKS",
        "200 | {\"jwks_uri\":\"x\"} | use the jwks_uri"
      })
  void jwksFetchExplainsAnErrorStatusOrMalformedBody(int status, String body, String message)
      throws Exception {
    try (JwksServer server = JwksServer.plain()) {
      server.handler = JwksServer.response(status, body);
      assertThatThrownBy(client(server.url(), null, null)::fetch)
          .isInstanceOf(IOException.class)
          .hasMessageContaining(message);
      assertThat(server.requests).hasSize(1);
    }
  }

  @Test
  void jwksFetchIgnoresSymmetricKeys() throws Exception {
    try (JwksServer server = JwksServer.plain()) {
      server.publish(OctJwkGenerator.generateJwk(256), JwksServer.key("one"));
      assertThat(client(server.url(), null, null).fetch().keys())
          .extracting(JsonWebKey::getKeyId)
          .containsExactly("one");
    }
  }

  @Test
  void jwksFetchDisconnectsWhenTheResponseExceedsTheSizeLimit() throws Exception {
    CompletableFuture<IOException> hungUp = new CompletableFuture<>();
    try (JwksServer server = JwksServer.plain()) {
      server.handler =
          exchange -> {
            try (exchange) {
              exchange.sendResponseHeaders(200, 0);
              while (true) {
                exchange.getResponseBody().write(new byte[4096]);
              }
            } catch (IOException e) {
              hungUp.complete(e);
            }
          };
      assertThatThrownBy(client(server.url(), null, null)::fetch)
          .hasMessageContaining("larger than 1 MiB");
      assertThat(hungUp).succeedsWithin(LONG);
    }
  }

  @Test
  void jwksFetchTimesOutOnAStalledBody() throws Exception {
    try (JwksServer server = JwksServer.plain()) {
      server.handler =
          exchange -> {
            exchange.sendResponseHeaders(200, 100);
            exchange.getResponseBody().flush();
          };
      JwksConfig config = new JwksConfig(server.url(), null, null, LONG, Duration.ofMillis(500));
      assertThatThrownBy(new JwksClient(config, Platform.system())::fetch)
          .hasMessageContaining("within 500 ms");
    }
  }
}
