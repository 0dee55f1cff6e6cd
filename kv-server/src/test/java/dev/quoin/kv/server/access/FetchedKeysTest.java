package dev.quoin.kv.server.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpHandler;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.server.config.JwksConfig;
import dev.quoin.kv.server.config.SecurityConfig;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.transport.Credentials;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.internal.FakeClock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.jws.AlgorithmIdentifiers;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.lang.JoseException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Logins with keys from a URL. The clock moves only when a test moves it. */
@Tag("extended")
class FetchedKeysTest {
  private static final String CART = "system:serviceaccount:shop:cart.v2";
  private static final Duration REFRESH = Duration.ofMinutes(5);

  private final FakeClock clock = new FakeClock();
  @TempDir private Path directory;
  private JwksServer server;
  private PublicJsonWebKey one;
  private PublicJsonWebKey two;
  private AccessControl control;

  @BeforeEach
  void prepare() throws Exception {
    server = JwksServer.plain();
    one = JwksServer.key("one");
    two = JwksServer.key("two");
    server.publish(one);
  }

  @AfterEach
  void stop() {
    control.close();
    server.close();
  }

  /** Starts access control for a store with the administrators "boss" and "root". */
  private void start() {
    FakeAccounts store = new FakeAccounts();
    store.entries.addAll(
        List.of(FakeAccounts.administrator("boss"), FakeAccounts.administrator("root")));
    SecurityConfig.Tokens tokens =
        new SecurityConfig.Tokens(
            null,
            "us",
            "quoin",
            "roles",
            new JwksConfig(server.url(), null, null, REFRESH, Duration.ofMinutes(1)),
            Map.of(CART, List.of(Accounts.ADMIN), "boss", List.of()),
            List.of());
    control =
        store.start(
            new SecurityConfig(
                true, "boss", "", new SecurityConfig.Audit(null, false, 1, 1), tokens),
            directory,
            Platform.system().withClock(clock));
  }

  private static Credentials token(PublicJsonWebKey key, String subject, String claims)
      throws JoseException {
    JsonWebSignature signature = new JsonWebSignature();
    signature.setPayload(
        "{\"sub\":\"%s\",\"iss\":\"us\",\"aud\":[\"quoin\"],\"exp\":99999999999%s}"
            .formatted(subject, claims));
    signature.setAlgorithmHeaderValue(AlgorithmIdentifiers.ECDSA_USING_P256_CURVE_AND_SHA256);
    signature.setKeyIdHeaderValue(key.getKeyId());
    signature.setKey(key.getPrivateKey());
    return new Credentials("", signature.getCompactSerialization());
  }

  private CompletableFuture<Identity> identify(PublicJsonWebKey key) throws JoseException {
    return control.identify(token(key, CART, ""), "");
  }

  /** Returns the user's name, or the error code. */
  private static String outcome(CompletableFuture<Identity> login) {
    return login
        .handle((identity, failure) ->
            failure == null ? identity.name() : ((KvException) failure).code().name())
        .join();
  }

  private String access(Identity identity) {
    KvException denial =
        control.authorize(
            identity, "", new Request.Get("carts", Bytes.utf8("k"), ReadOptions.DEFAULT));
    return denial == null ? "OK" : denial.code().name();
  }

  @Test
  void tokenSubjectWithConfiguredRolesGetsOnlyThoseRoles() throws Exception {
    start();
    String admin = ",\"roles\":[\"admin\"]";
    assertThat(access(identify(one).join())).isEqualTo("OK");
    assertThat(access(control.identify(token(one, CART + "x", ""), "").join()))
        .isEqualTo("FORBIDDEN");
    assertThat(access(control.identify(token(one, "ann", admin), "").join())).isEqualTo("OK");
    assertThat(access(control.identify(token(one, "boss", admin), "").join()))
        .isEqualTo("FORBIDDEN");
  }

  @Test
  void unknownKeyIdTriggersAtMostOneJwksFetchPerInterval() throws Exception {
    start();
    assertThat(outcome(identify(one))).isEqualTo(CART);
    server.publish(one, two);
    for (int i = 0; i < 5; i++) {
      assertThat(outcome(identify(two))).isEqualTo("UNAVAILABLE");
    }
    clock.advance(FetchedKeys.MIN_PAUSE);
    assertThat(outcome(identify(JwksServer.key("one")))).isEqualTo("UNAUTHENTICATED");
    assertThat(server.requests)
        .as("a wrong signature by a known key ID fetches nothing")
        .hasSize(1);
    assertThat(outcome(identify(two))).isEqualTo(CART);
    assertThat(server.requests).hasSize(2);
  }

  @Test
  @Tag("integration")
  void periodicJwksFetchRevokesConnectionsWhoseKeyWasRemoved() throws Exception {
    start();
    Identity identity = identify(one).join();
    assertThat(access(identity)).isEqualTo("OK");
    server.publish();
    clock.advance(REFRESH);
    Awaits.until("the key is revoked", () -> access(identity).equals("UNAUTHENTICATED"));
    assertThat(outcome(identify(one))).isEqualTo("UNAUTHENTICATED");
  }

  @Test
  void failedJwksFetchKeepsThePreviousKeys() throws Exception {
    start();
    Identity identity = identify(one).join();
    server.handler = JwksServer.response(200, "<html/>");
    clock.advance(REFRESH);
    assertThat(outcome(identify(two))).isEqualTo("UNAVAILABLE");
    assertThat(control.lacksTokenKeys()).isFalse();
    assertThat(outcome(identify(one))).isEqualTo(CART);
    assertThat(access(identity)).isEqualTo("OK");
  }

  @Test
  void nodeStartsWhileTheJwksEndpointIsDownAndFetchesTheKeysLater() throws Exception {
    server.handler = JwksServer.response(503, "");
    start();
    assertThat(outcome(identify(one))).isEqualTo("UNAVAILABLE");
    server.publish(one);
    clock.advance(FetchedKeys.MIN_PAUSE);
    Awaits.until("the node retries by itself", () -> server.requests.size() == 2);
    assertThat(outcome(identify(one))).isEqualTo(CART);
  }

  @Test
  void loginsThatAwaitASlowJwksFetchBlockNoThreadAndAreLimitedInNumber() throws Exception {
    start();
    assertThat(outcome(identify(one))).isEqualTo(CART);
    server.publish(one, two);
    HttpHandler keys = server.handler;
    CompletableFuture<Void> release = new CompletableFuture<>();
    server.handler =
        exchange -> {
          release.join();
          keys.handle(exchange);
        };
    clock.advance(FetchedKeys.MIN_PAUSE);
    CompletableFuture<Identity> first = identify(two);
    try {
      Credentials unknownKey = token(JwksServer.key("three"), CART, "");
      for (int i = 1; i < FetchedKeys.MAX_WAITING; i++) {
        assertThat(control.identify(unknownKey, "")).isNotDone();
      }
      assertThat(outcome(identify(two))).isEqualTo("OVERLOADED");
      assertThat(identify(one)).isCompleted();
      assertThat(first).isNotDone();
    } finally {
      release.complete(null);
    }
    assertThat(outcome(first)).isEqualTo(CART);
    assertThat(server.requests).hasSize(2);
  }

  @Test
  void subjectOfAProviderGetsNothingFromTheLocalUserOfThatName() throws Exception {
    start();
    assertThat(access(control.identify(token(one, "root", ""), "").join())).isEqualTo("FORBIDDEN");
    assertThat(access(control.identify(token(one, "root", ",\"quoin_user\":true"), "").join()))
        .isEqualTo("FORBIDDEN");
  }

  @Test
  void nodeRestartsWithItsLastKeysUnlessTheUrlHasChanged() throws Exception {
    start();
    assertThat(outcome(identify(one))).isEqualTo(CART);
    control.close();
    server.handler = JwksServer.response(503, "");
    clock.advance(Duration.ofHours(1));
    start();
    assertThat(outcome(identify(one))).isEqualTo(CART);
    assertThat(outcome(identify(two))).isEqualTo("UNAVAILABLE");
    assertThat(control.tokenKeysAge()).isEqualTo(Duration.ofHours(1));
    assertThat(control.facts("n1").get("warning_token_keys")).contains("3600 s");

    control.close();
    JwksServer other = JwksServer.plain();
    server.close();
    server = other;
    start();
    assertThat(outcome(identify(one))).isEqualTo("UNAVAILABLE");
  }

  @Test
  void tokenWithoutAKeyIdFindsANewKey() throws Exception {
    start();
    assertThat(outcome(identify(one))).isEqualTo(CART);
    two.setKeyId(null);
    server.publish(one, two);
    clock.advance(FetchedKeys.MIN_PAUSE);
    assertThat(outcome(identify(two))).isEqualTo(CART);
  }
}
