package dev.quoin.kv.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Kv;
import dev.quoin.kv.core.EmbeddedKv;
import dev.quoin.kv.server.access.Accounts;
import dev.quoin.kv.server.access.Grant;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.RsaJsonWebKey;
import org.jose4j.jwk.RsaJwkGenerator;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.NumericDate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the console with users, and with the tokens of an identity provider. */
final class ConsoleSignInTest extends ConsoleFixture {
  /** A node accepts a token for this long after its end. */
  private static final int SKEW_SECONDS = 30;

  private static final String[] ROOT = {
    "Authorization", "Basic " + Base64.getEncoder().encodeToString("root:secret".getBytes(UTF_8))
  };
  private static final String FORM_MESSAGE = "#sign-in-view .message";

  private RsaJsonWebKey provider;

  @Override
  WebNode startNode(Path directory) throws Exception {
    try (Kv kv = EmbeddedKv.open(directory.resolve("data"))) {
      Accounts accounts = new Accounts(kv);
      accounts.putRole("clerk", List.of(Grant.parse("read,write:salaries")));
      accounts.putRole("guest", List.of(Grant.parse("read:default/public")));
      accounts.putRole(
          "sender", List.of(Grant.parse("read:default/item:"), Grant.parse("write:default")));
      accounts.putUser("sam", "password", List.of("sender"));
      accounts.putUser("operator", "password", List.of(Accounts.ADMIN));
      accounts.putUser("root", "secret", List.of(Accounts.ADMIN));
      accounts.putUser("bob", "password", List.of("guest"));
      for (String clerk : List.of("ann", "by-password", "by-token")) {
        accounts.putUser(clerk, "password", List.of("clerk"));
      }
      kv.keyspace("salaries").put(Bytes.utf8("zoe"), Bytes.utf8("5000"));
      kv.keyspace("default").put(Bytes.utf8("public1"), Bytes.utf8("notice"));
    }
    provider = RsaJwkGenerator.generateJwk(2048);
    Path keys =
        Files.writeString(directory.resolve("keys.json"), new JsonWebKeySet(provider).toJson());
    return WebNode.start(
        directory.resolve("data"),
        "}, quoin.security { enabled = true, tokens { keys = \"%s\", issuer = provider }"
            .formatted(keys));
  }

  private String token(String subject, int seconds) throws Exception {
    JwtClaims claims = new JwtClaims();
    claims.setStringListClaim("roles", "clerk");
    return sign(claims, subject, seconds);
  }

  /** Returns a token as the kv command issues it, which has the roles of a stored user. */
  private String localToken(String user, int seconds) throws Exception {
    JwtClaims claims = new JwtClaims();
    claims.setClaim(Accounts.LOCAL_USER_CLAIM, true);
    return sign(claims, user, seconds);
  }

  private String sign(JwtClaims claims, String subject, int seconds) throws Exception {
    claims.setIssuer("provider");
    claims.setAudience("quoin");
    claims.setSubject(subject);
    claims.setExpirationTime(
        NumericDate.fromSeconds(NumericDate.now().getValue() + seconds - SKEW_SECONDS));
    JsonWebSignature signature = new JsonWebSignature();
    signature.setPayload(claims.toJson());
    signature.setAlgorithmHeaderValue("RS256");
    signature.setKey(provider.getPrivateKey());
    return signature.getCompactSerialization();
  }

  private void signIn(String name, String password) throws Exception {
    browser.fill("[name=name]", name);
    browser.fill("[name=password]", password);
    browser.click("Sign in");
  }

  private void signIn(String token) throws Exception {
    browser.await("document.querySelector('details').checkVisibility()");
    // Typing several hundred characters would use up a short token.
    browser.eval(
        "document.querySelector('details').open = true, document.querySelector('[name=token]').value = arguments[0]",
        token);
    browser.click("Sign in");
  }

  private void openSalary() throws Exception {
    node.send("PUT", "/v1/keyspaces/salaries/entries/zoe", "5000", ROOT);
    open("#keys/salaries/zoe");
    browser.awaitText("#sign-in-view", "Password");
  }

  private void awaitSalary() throws Exception {
    browser.awaitValue("5000");
    browser.awaitText("#entries", "zoe");
  }

  /** Signs in as ann, changes an entry, and chooses Save once her token has expired. */
  private void editUntilTheTokenExpires(boolean isLocal) throws Exception {
    openSalary();
    String token = isLocal ? localToken("ann", 6) : token("ann", 6);
    signIn(token);
    awaitSalary();
    // Otherwise the page's own check would find the expiry first.
    browser.hold("GET v1/keyspaces$");
    browser.type("textarea", " plus bonus");
    browser.awaitHeld();
    browser.hold("nothing");
    Awaits.until(
        () -> node.get("/v1/keyspaces", "Authorization", "Bearer " + token).statusCode() == 401);
    browser.click("Save");
    browser.awaitText(FORM_MESSAGE, "Your sign-in has ended");
    browser.release(false);
  }

  private String wholePage() {
    return String.valueOf(
        browser.eval(
            "document.body.textContent + Array.from(document.querySelectorAll('input, textarea'), field => field.value)"));
  }

  @Test
  void unsavedTextSurvivesTheNextSignInOfItsUser() throws Exception {
    editUntilTheTokenExpires(false);
    assertThat(browser.text(FORM_MESSAGE)).contains("expired", "keep your unsaved changes");

    signIn(token("ann", 600));

    browser.awaitValue("5000 plus bonus");
    browser.click("Save");
    browser.awaitText(MESSAGE, "Saved.");
    assertThat(node.get("/v1/keyspaces/salaries/entries/zoe", ROOT).body())
        .asString()
        .isEqualTo("5000 plus bonus");
  }

  @Test
  void nextUserSeesNothingOfTheLastOne() throws Exception {
    editUntilTheTokenExpires(false);
    browser.click("Keys");
    browser.await("location.hash === '#keys'");
    assertThat(wholePage()).doesNotContain("zoe", "5000", "bonus");

    signIn("bob", "password");
    browser.awaitText("#entries", "Key prefix");
    browser.eval("location.hash = '#keys/salaries/zoe'");
    browser.awaitText(MESSAGE, "bob");

    assertThat(wholePage()).doesNotContain("5000", "bonus");
  }

  @Test
  void userWithAGrantOnAPrefixIsLedToItsKeys() throws Exception {
    open("");
    signIn("bob", "password");

    browser.awaitText("#entries", "type it under");
    browser.fill("[name=prefix]", "public");
    browser.awaitText("#entries", "public1");
    browser.click("Cluster");
    browser.awaitText("#summary", "Your entries are under Keys");
  }

  @Test
  void userWhoCreatesAnEntryThatTheyMayNotReadStaysSignedIn() throws Exception {
    open("#keys/default");
    signIn("sam", "password");
    browser.click("New entry");
    browser.fill("[name=key]", "inbox:1");
    browser.fill("textarea", "hello");
    browser.fill("[name=ttl]", "1h");
    browser.click("Save");
    browser.awaitText(MESSAGE, "Saved.");
    browser.awaitQuiet();

    // The second check of the sign-in starts only if the first has passed.
    for (int check = 0; check < 2; check++) {
      browser.hold("GET v1/keyspaces$");
      browser.release(false);
    }

    assertThat(browser.text(MESSAGE)).isEqualTo("Saved.");
    assertThat(browser.text("#entry .left")).startsWith("expires in");
    assertThat(browser.control("Sign out")).isNotNull();

    browser.eval("(now => window.Date.now = () => now() + 7_200_000)(window.Date.now), null");
    browser.awaitText(MESSAGE, "expiry time of this entry has passed");
  }

  @Test
  void changeOfThePasswordEndsTheSignInWhileThePointerRestsOnAChart() throws Exception {
    open("");
    signIn("operator", "password");
    browser.awaitText(".chart dd", "/s");
    browser.hover(".chart svg");
    browser.awaitText(".chart .axis", ":");

    // An account holds its password's hash, so the copy of another administrator's changes it.
    String accounts = "/v1/keyspaces/%s/entries/user%%2F".formatted(Accounts.KEYSPACE);
    byte[] other = node.get(accounts + "root", ROOT).body();
    assertThat(node.send("PUT", accounts + "operator", other, ROOT).statusCode()).isEqualTo(204);

    browser.awaitText(FORM_MESSAGE, "Your sign-in has ended");
    assertThat(wholePage()).doesNotContain("uptime", "/s");
  }

  @Test
  void formOfANodeThatReturnsWithLoginsHasNoBannerOfTheOutage(@TempDir Path directory)
      throws Exception {
    String endpoint = "endpoint = \"localhost:%s\"".formatted(FreePorts.next(1));
    try (WebNode open = WebNode.start(directory, endpoint)) {
      browser.open("localhost", open, "");
      browser.awaitText("#nodes", "uptime");
    }
    browser.awaitText("#stale", "is not responding");

    String logins = " }, quoin.security { enabled = true, administrator.password = a-long-password";
    try (WebNode _ = WebNode.start(directory, endpoint + logins)) {
      browser.await("document.querySelector('#sign-in-view').checkVisibility()");
      assertThat(browser.text("body")).contains("Password").doesNotContain("not responding");
    }
  }

  @Test
  void hiddenTokenDoesNotOverrideAPasswordAndSigningOutClearsThePage() throws Exception {
    open("");
    browser.click("Use a token instead");
    browser.fill("[name=token]", "mistake");
    browser.click("Use a token instead");
    signIn("root", "wrong");
    browser.awaitText(FORM_MESSAGE, "wrong user name or password for 'root'");
    signIn("root", "secret");
    browser.awaitText("#nodes", "uptime");

    browser.click("Sign out");

    browser.awaitText("#sign-in-view", "Password");
    assertThat(wholePage()).doesNotContain("uptime");
  }

  @Test
  void idlePageHidesAllDataWhenItsTokenExpires() throws Exception {
    openSalary();
    signIn(token("ann", 6));
    awaitSalary();

    browser.awaitText(FORM_MESSAGE, "expired");

    assertThat(wholePage()).doesNotContain("zoe", "5000", "salaries");
  }

  @ParameterizedTest
  @ValueSource(strings = {"by-password", "by-token"})
  void idlePageHidesAllDataWhenItsUserIsRemoved(String user) throws Exception {
    openSalary();
    if (user.equals("by-token")) {
      signIn(localToken(user, 600));
    } else {
      signIn(user, "password");
    }
    awaitSalary();

    String account = "/v1/keyspaces/%s/entries/user%%2F%s".formatted(Accounts.KEYSPACE, user);
    assertThat(node.send("DELETE", account, "", ROOT).statusCode()).isEqualTo(204);

    browser.awaitText(FORM_MESSAGE, "Your sign-in has ended");
    assertThat(wholePage()).doesNotContain("zoe", "5000", "salaries");
  }

  @Test
  void unsavedTextReturnsWhenTheUserOfATokenSignsInWithThePassword() throws Exception {
    editUntilTheTokenExpires(true);

    signIn("ann", "password");

    browser.awaitValue("5000 plus bonus");
  }

  @Test
  void storedUserDoesNotGetTheTextOfAProvidersSubjectOfThatName() throws Exception {
    editUntilTheTokenExpires(false);

    signIn("ann", "password");
    browser.awaitText("#entries", "zoe");
    browser.click("zoe");

    browser.awaitValue("5000");
    assertThat(wholePage()).doesNotContain("bonus");
  }

  @Test
  void userLandsOnTheFirstKeyspaceThatTheyMayRead() throws Exception {
    open("");
    signIn("ann", "password");

    browser.awaitText("#entries", "zoe");
    assertThat(browser.eval("document.querySelector('[name=keyspace]').value"))
        .isEqualTo("salaries");
  }

  @Test
  void rejectedTokenInItsOpenFieldDoesNotOverrideAPassword() throws Exception {
    open("");
    browser.fill("[name=name]", "root");
    browser.fill("[name=password]", "secret");
    signIn(token("ann", -600));
    browser.awaitText(FORM_MESSAGE, "expired");

    browser.click("Sign in");

    browser.awaitText("#nodes", "uptime");
  }
}
