package dev.quoin.kv.backup.s3;

import static dev.quoin.kv.backup.s3.Targets.assertFails;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.backup.BackupTarget;
import dev.quoin.kv.tck.Awaits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the AWS SDK's providers against a loopback server that acts as STS, pod agent and S3. */
@Isolated("the SDK is configured through system properties")
@Tag("extended")
class SdkCredentialsTest {
  private static final String STS_RESPONSE =
      """
      <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
        <AccessKeyId>id-%1$s</AccessKeyId><SecretAccessKey>%2$s</SecretAccessKey>
        <SessionToken>session-%1$s</SessionToken><Expiration>%3$s</Expiration>
      </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
      """;
  private static final String AGENT_RESPONSE =
      """
      {"AccessKeyId": "id-%1$s", "SecretAccessKey": "%2$s", "Token": "session-%1$s", "Expiration": "%3$s"}
      """;
  private static final String STS_DENIAL =
      "<ErrorResponse><Error><Code>AccessDenied</Code><Message>not trusted</Message></Error></ErrorResponse>";
  private static final String AGENT_DENIAL =
      "{\"code\": \"AccessDenied\", \"message\": \"not trusted\"}";

  enum Identity {
    WEB,
    POD
  }

  @TempDir Path directory;

  private final List<String> properties = new ArrayList<>();

  /** The Authorization header and body of each request for credentials. */
  private final List<String> exchanges = new CopyOnWriteArrayList<>();

  private volatile String lastS3Request = "";
  private volatile Duration lifetime = Duration.ofHours(1);
  private volatile boolean denies;
  private HttpServer server;
  private String url;

  @BeforeEach
  void start() throws IOException {
    server =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 0), 0);
    server.createContext("/", exchange -> issue(exchange, STS_RESPONSE, STS_DENIAL));
    server.createContext("/agent", exchange -> issue(exchange, AGENT_RESPONSE, AGENT_DENIAL));
    server.createContext(
        "/abc",
        exchange -> {
          var headers = exchange.getRequestHeaders();
          lastS3Request =
              headers.getFirst("Authorization") + " " + headers.getFirst("X-Amz-Security-Token");
          respond(exchange, 200, "<ListBucketResult/>");
        });
    server.start();
    url = "http://127.0.0.1:" + server.getAddress().getPort();
    set("aws.disableEc2Metadata", "true");
    set("aws.ec2MetadataServiceEndpoint", url);
    set("aws.configFile", directory.resolve("no-config"));
    set("aws.sharedCredentialsFile", directory.resolve("no-credentials"));
    set("aws.region", "eu-west-1");
    set("aws.endpointUrlSts", url);
  }

  @AfterEach
  void stop() {
    properties.forEach(System::clearProperty);
    server.stop(0);
  }

  @ParameterizedTest
  @EnumSource
  void temporaryCredentialsAreFetchedOnceAndSignRequests(Identity identity) throws IOException {
    use(identity);
    try (BackupTarget target = open()) {
      assertThat(exchanges).as("opening sends nothing").isEmpty();
      target.list("f");
      target.list("f");
    }
    assertThat(exchanges).singleElement().asString().contains("first-token");
    assertThat(lastS3Request).contains("Credential=id-1/").endsWith(" session-1");
  }

  @ParameterizedTest
  @EnumSource
  void expiringAwsCredentialsAreRenewedUsingTheUpdatedIdentityTokenFile(Identity identity)
      throws Exception {
    lifetime = Duration.ofSeconds(2);
    Path token = use(identity);
    try (BackupTarget target = open()) {
      target.list("f");
      Files.writeString(token, "second-token");
      Awaits.until(
          "the credentials are renewed",
          () -> target.list("f").isEmpty() && !lastS3Request.endsWith(" session-1"));
    }
    assertThat(exchanges).last().asString().contains("second-token");
    assertThat(lastS3Request).contains("Credential=id-" + exchanges.size() + "/");
  }

  @ParameterizedTest
  @EnumSource
  void s3RequestsFailOnlyWhileTheCredentialProviderDeniesAccess(Identity identity)
      throws Exception {
    use(identity);
    denies = true;
    try (BackupTarget target = open()) {
      assertThat(assertFails(ErrorCode.IO_ERROR, "found no credentials", () -> target.list("f")))
          .hasMessageContaining(identity == Identity.WEB ? "not trusted" : "Failed to load")
          .hasMessageNotContaining("first-token");
      assertThat(lastS3Request).isEmpty();
      denies = false;
      // To spare STS, the SDK repeats a denial for one to five seconds before it asks again.
      Awaits.until("the SDK asks again", () -> canList(target));
      assertThat(exchanges).hasSize(2);
    }
  }

  private static boolean canList(BackupTarget target) {
    try {
      return target.list("f").isEmpty();
    } catch (KvException e) {
      assertThat(e).hasMessageContaining("not trusted");
      return false;
    }
  }

  @Test
  void s3BackupTargetUsesAwsSdkCredentialsOnlyWhenExplicitlyEnabled() throws IOException {
    use(Identity.WEB);
    assertFails(
        ErrorCode.INVALID_ARGUMENT,
        "set KV_S3_CREDENTIALS=sdk",
        () -> Targets.open("s3://abc", Map.of("AWS_ENDPOINT_URL_S3", url)));
  }

  private BackupTarget open() {
    return Targets.open("s3://abc", Map.of("KV_S3_CREDENTIALS", "sdk", "AWS_ENDPOINT_URL_S3", url));
  }

  /** Configures the SDK as EKS does, and returns the file with the service account's token. */
  private Path use(Identity identity) throws IOException {
    Path token = Files.writeString(directory.resolve("token"), "first-token");
    if (identity == Identity.WEB) {
      set("aws.roleArn", "arn:aws:iam::123456789012:role/backup");
      set("aws.webIdentityTokenFile", token);
    } else {
      set("aws.containerCredentialsFullUri", url + "/agent");
      set("aws.containerAuthorizationTokenFile", token);
    }
    return token;
  }

  private void set(String property, Object value) {
    properties.add(property);
    System.setProperty(property, value.toString());
  }

  private void issue(HttpExchange exchange, String format, String denial) throws IOException {
    exchanges.add(
        exchange.getRequestHeaders().getFirst("Authorization")
            + " "
            + new String(exchange.getRequestBody().readAllBytes(), UTF_8));
    if (denies) {
      respond(exchange, 403, denial);
      return;
    }
    Instant expiry = Instant.now().plus(lifetime).truncatedTo(ChronoUnit.SECONDS);
    respond(exchange, 200, format.formatted(exchanges.size(), Targets.SECRET, expiry));
  }

  private static void respond(HttpExchange exchange, int status, String body) throws IOException {
    try (exchange) {
      exchange.sendResponseHeaders(status, 0);
      exchange.getResponseBody().write(body.getBytes(UTF_8));
    }
  }
}
