package dev.quoin.kv.dist;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.quoin.kv.dist.Distribution.Answer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The archive with the AWS SDK, with the variables that EKS sets and a loopback mock of AWS. */
class AwsArchiveTest {
  private static final String STS =
      """
      <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
        <AccessKeyId>id</AccessKeyId><SecretAccessKey>secret</SecretAccessKey>
        <SessionToken>from-sts</SessionToken><Expiration>%s</Expiration>
      </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
      """;
  private static final String AGENT =
      """
      {"AccessKeyId": "id", "SecretAccessKey": "secret", "Token": "from-agent", "Expiration": "%s"}
      """;

  @TempDir Path directory;

  private final List<String> sessions = new CopyOnWriteArrayList<>();
  private HttpServer server;
  private String url;

  @BeforeEach
  void start() throws IOException {
    Instant expiry = Instant.now().plusSeconds(3600);
    server =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 0), 0);
    server.createContext("/", exchange -> respond(exchange, STS.formatted(expiry)));
    server.createContext("/agent", exchange -> respond(exchange, AGENT.formatted(expiry)));
    server.createContext(
        "/bucket",
        exchange -> {
          sessions.add(exchange.getRequestHeaders().getFirst("X-Amz-Security-Token"));
          respond(exchange, "<ListBucketResult/>");
        });
    server.start();
    url = "http://127.0.0.1:" + server.getAddress().getPort();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  void s3BackupUsesWebOrPodIdentityCredentialsOnceTheAwsSdkIsInstalled() throws Exception {
    Distribution kv = Distribution.unpack(directory);
    try (ZipFile jar = new ZipFile(kv.home().resolve("lib/quoin.jar").toFile())) {
      assertThat(jar.stream()).noneMatch(entry -> entry.getName().startsWith("software/"));
    }
    String token = Files.writeString(directory.resolve("token"), "token").toString();
    Map<String, String> web =
        Map.of(
            "AWS_ROLE_ARN",
            "arn:aws:iam::123456789012:role/backup",
            "AWS_WEB_IDENTITY_TOKEN_FILE",
            token);
    Map<String, String> pod =
        Map.of(
            "AWS_CONTAINER_CREDENTIALS_FULL_URI",
            url + "/agent",
            "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE",
            token);
    Answer without = list(kv, web);
    assertThat(without.code()).isEqualTo(2);
    assertThat(without.out()).contains("the AWS SDK is not installed; unpack quoin-aws-");

    kv.add("quoin-aws-" + Distribution.VERSION);
    for (Map<String, String> identity : List.of(web, pod)) {
      sessions.clear();
      Answer with = list(kv, identity);
      assertThat(with.out()).contains("no backups found in s3://bucket/db");
      assertThat(sessions).containsOnly(identity.equals(web) ? "from-sts" : "from-agent");
    }
  }

  /** Lists the backups in a process that has none of this machine's AWS or proxy settings. */
  private Answer list(Distribution kv, Map<String, String> identity) throws Exception {
    ProcessBuilder builder =
        kv.builder(kv.home().resolve("bin/kv"), "backup", "list", "--to", "s3://bucket/db");
    Map<String, String> variables = builder.environment();
    variables.keySet().removeIf(name -> name.toUpperCase(Locale.ROOT).matches("AWS_.*|.*_PROXY"));
    variables.put(
        "JDK_JAVA_OPTIONS", "\"-Djdk.net.hosts.file=" + LocalContainers.hostsFile() + "\"");
    variables.put("AWS_EC2_METADATA_DISABLED", "true");
    variables.put("AWS_EC2_METADATA_SERVICE_ENDPOINT", url);
    variables.put("AWS_CONFIG_FILE", directory.resolve("no-config").toString());
    variables.put("AWS_SHARED_CREDENTIALS_FILE", directory.resolve("no-credentials").toString());
    variables.put("AWS_ENDPOINT_URL_STS", url);
    variables.put("AWS_ENDPOINT_URL_S3", url);
    variables.put("AWS_REGION", "eu-west-1");
    variables.put("KV_S3_CREDENTIALS", "sdk");
    variables.putAll(identity);
    Process process = builder.redirectErrorStream(true).start();
    try {
      String out = Distribution.text(process);
      return new Answer(process.waitFor(), out, "");
    } finally {
      process.destroyForcibly();
    }
  }

  private static void respond(HttpExchange exchange, String body) throws IOException {
    try (exchange) {
      exchange.sendResponseHeaders(200, 0);
      exchange.getResponseBody().write(body.getBytes(UTF_8));
    }
  }
}
