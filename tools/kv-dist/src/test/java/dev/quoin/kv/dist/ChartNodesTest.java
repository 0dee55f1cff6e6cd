package dev.quoin.kv.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Kv;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.spi.backup.BackupTargetFactory;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.tls.TlsFiles;
import dev.quoin.kv.spi.transport.Credentials;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.FreePorts;
import dev.quoin.kv.transport.netty.NettyOptions;
import dev.quoin.kv.transport.netty.NettyTransport;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.KeyToPath;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.VolumeProjection;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.RsaJsonWebKey;
import org.jose4j.jwk.RsaJwkGenerator;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.lang.JoseException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes, started with the configuration, variables and secrets of the chart's pods. */
@Tag("campaign")
class ChartNodesTest {
  private static final String SERVICE = "db.shop.svc.cluster.local";
  private static final String DOMAIN = ".db-nodes.shop.svc.cluster.local";
  private static final String API_SERVER = "kubernetes.default.svc";
  private static final String POD_TOKEN = "token-of-the-pod";

  @TempDir Path directory;

  private final Map<String, Map<String, String>> secrets = new HashMap<>();
  private LocalContainers containers;

  @BeforeEach
  void prepare() {
    containers = new LocalContainers(directory);
  }

  @AfterEach
  void stop() {
    containers.close();
  }

  @Test
  void podsFormAClusterWithTlsAndUsers() throws Exception {
    Distribution kv = Distribution.unpack(directory);
    Path certs = directory.resolve("certs");
    assertThat(
            kv.run("certs", "create", "--dir", certs, "--host", "*" + DOMAIN, "--host", SERVICE)
                .code())
        .isZero();
    Path authority = certs.resolve("ca.pem");
    secrets.put(
        "certs",
        Map.of(
            "tls.crt",
            Files.readString(certs.resolve("node.pem")),
            "tls.key",
            Files.readString(certs.resolve("node.key")),
            "ca.crt",
            Files.readString(authority)));
    secrets.put("passwords", Map.of("admin", "first secret\n", "ann", "second secret"));
    Manifests chart =
        Manifests.render(
            directory,
            """
            replicas: 2
            founders: 1
            shards: 1
            tls: {secret: certs}
            security: {secret: passwords, roles: {clerk: ["read,write:default/ann's"]}, users: {ann: [clerk]}}
            """);
    // Only two nodes, as each spends seconds on password hashes. ComposeTest has three founders.
    start(chart, "db-0");
    start(chart, "db-1");
    SSLContext trust = trusting(authority);
    awaitProbes(chart.container(), "db-0", trust);

    containers.route(SERVICE, "db-0" + DOMAIN, 7400);
    runUsersJob(chart, kv);
    NettyOptions options =
        NettyOptions.builder().tls(Tls.open(TlsFiles.authority(authority))).build();
    try (Kv ann =
        KvClient.builder()
            .transport(NettyTransport.client(options))
            .endpoints(SERVICE + ":" + containers.port(SERVICE, 7400))
            .credentials("ann", "second secret")
            .build()) {
      Awaits.until(
          "the nodes know the new user",
          () -> catchThrowableOfType(KvException.class, () -> write(ann, "ann's")) == null);
      assertThat(catchThrowableOfType(KvException.class, () -> write(ann, "bob's")).code())
          .isEqualTo(ErrorCode.FORBIDDEN);
    }

    // The second is not a founder, and becomes ready once it is admitted.
    ProcessBuilder admit =
        kv.builder(
            kv.home().resolve("bin/kv"),
            "node",
            "add",
            "db-1",
            "--endpoints",
            containers.localize("db-0" + DOMAIN, SERVICE + ":7400"));
    assertSucceeds(
        admit,
        Map.of("KV_CA", authority.toString(), "KV_USER", "admin", "KV_PASSWORD", "first secret"));
    awaitProbes(chart.container(), "db-1", trust);
  }

  @Test
  void podBecomesReadyWhenBackupsAreConfiguredInTheHelmChart() throws Exception {
    secrets.put("keys", Map.of("AWS_ACCESS_KEY_ID", "id", "AWS_SECRET_ACCESS_KEY", "secret"));
    Manifests chart =
        Manifests.render(
            directory,
            """
            replicas: 1
            founders: 1
            shards: 1
            backup:
              to: /backups/db
              claim: shared
              trialRestore: "0 5 * * 0"
              keep: {weeks: 4}
              s3: {secret: keys, endpoint: "http://127.0.0.1:%s"}
            """
                .formatted(FreePorts.next(1)));
    // Opening a target reads its variables and files, and sends nothing.
    Map<String, String> environment =
        containers.localize("db-0" + DOMAIN, create(chart.pod(), "db-0"));
    BackupTargetFactory s3 =
        ServiceLoader.load(BackupTargetFactory.class).stream()
            .map(ServiceLoader.Provider::get)
            .filter(factory -> factory.scheme().equals("s3"))
            .findFirst()
            .orElseThrow();
    s3.open("s3://bucket/db", environment, Platform.system()).close();

    start(chart, "db-0");
    awaitProbes(chart.container(), "db-0", null);
  }

  @Test
  void aServiceAccountLogsInWithKeysFromTheApiServer() throws Exception {
    Distribution kv = Distribution.unpack(directory);
    Path certs = directory.resolve("certs");
    assertThat(kv.run("certs", "create", "--dir", certs, "--host", API_SERVER).code()).isZero();
    secrets.put("passwords", Map.of("admin", "first secret"));
    secrets.put("kube-root-ca.crt", Map.of("ca.crt", Files.readString(certs.resolve("ca.pem"))));
    RsaJsonWebKey key = RsaJwkGenerator.generateJwk(2048);
    key.setKeyId("cluster");
    Manifests chart =
        Manifests.render(
            directory,
            """
            replicas: 1
            founders: 1
            shards: 1
            security:
              secret: passwords
              tokens:
                issuer: https://kubernetes.default.svc.cluster.local
                jwks: {kubernetes: true}
                subjects: {"system:serviceaccount:shop:cart": [admin]}
            """);
    HttpsServer api = apiServer(certs, new JsonWebKeySet(key).toJson());
    try {
      String address = "//" + API_SERVER + ":" + api.getAddress().getPort() + "/";
      String text = chart.config().replace("//" + API_SERVER + "/", address);
      assertThat(text).contains(address);
      containers.start("db-0" + DOMAIN, text, create(chart.pod(), "db-0"));
      awaitProbes(chart.container(), "db-0", null);
      try (Kv cart = serviceAccount("cart", key);
          Kv other = serviceAccount("other", key)) {
        Awaits.until(
            "the node accepts the token",
            () -> catchThrowableOfType(KvException.class, () -> write(cart, "k")) == null);
        assertThat(catchThrowableOfType(KvException.class, () -> write(other, "k")).code())
            .isEqualTo(ErrorCode.FORBIDDEN);
      }
    } finally {
      api.stop(0);
    }
  }

  /** Serves the keys only to a pod's own token, as the Kubernetes API server does. */
  private static HttpsServer apiServer(Path certs, String keys) throws IOException {
    HttpsServer server =
        HttpsServer.create(
            new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 0), 0);
    TlsFiles files = new TlsFiles(certs.resolve("node.pem"), certs.resolve("node.key"), null);
    server.setHttpsConfigurator(new HttpsConfigurator(Tls.open(files).context()));
    server.createContext(
        "/openid/v1/jwks",
        exchange -> {
          try (exchange) {
            String bearer = exchange.getRequestHeaders().getFirst("Authorization");
            exchange.sendResponseHeaders(("Bearer " + POD_TOKEN).equals(bearer) ? 200 : 401, 0);
            exchange.getResponseBody().write(keys.getBytes(StandardCharsets.UTF_8));
          }
        });
    server.start();
    return server;
  }

  private Kv serviceAccount(String name, RsaJsonWebKey key) throws JoseException {
    JsonWebSignature signature = new JsonWebSignature();
    signature.setPayload(
        """
        {"aud": ["quoin"], "exp": 99999999999, "iss": "https://kubernetes.default.svc.cluster.local",
         "kubernetes.io": {"namespace": "shop"}, "sub": "system:serviceaccount:shop:%s"}
        """
            .formatted(name));
    signature.setAlgorithmHeaderValue("RS256");
    signature.setKeyIdHeaderValue(key.getKeyId());
    signature.setKey(key.getPrivateKey());
    String token = signature.getCompactSerialization();
    return KvClient.builder()
        .transport(NettyTransport.client())
        .endpoints("db-0" + DOMAIN + ":" + containers.port("db-0" + DOMAIN, 7400))
        .credentials(() -> Credentials.ofToken(token))
        .build();
  }

  private static void write(Kv kv, String key) {
    kv.keyspace("default").put(Bytes.utf8(key), Bytes.utf8("value"));
  }

  private void start(Manifests chart, String pod) throws IOException {
    String text = chart.get(ConfigMap.class, "db").getData().get("quoin.conf");
    NodeConfig config = containers.start(pod + DOMAIN, text, create(chart.pod(), pod));
    assertThat(config.name()).isEqualTo(pod);
    assertThat(config.cluster().host()).isEqualTo(pod + DOMAIN);
    assertThat(config.shutdownTimeout().toSeconds())
        .isLessThan(chart.pod().getTerminationGracePeriodSeconds());
  }

  /** Fills the mounts of a pod, and returns its variables. */
  private Map<String, String> create(PodSpec spec, String pod) throws IOException {
    Container container = spec.getContainers().get(0);
    for (VolumeMount mount : container.getVolumeMounts()) {
      Path mounted = containers.mount(pod + DOMAIN, mount.getMountPath());
      Files.createDirectories(mounted.resolve("lost+found"));
      for (Volume volume : spec.getVolumes()) {
        if (volume.getName().equals(mount.getName()) && volume.getSecret() != null) {
          project(volume, mounted);
        } else if (volume.getName().equals(mount.getName()) && volume.getProjected() != null) {
          project(volume.getProjected().getSources(), mounted);
        }
      }
    }
    Map<String, String> environment = new HashMap<>(LocalContainers.imageEnvironment());
    Map<String, String> fields = Map.of("metadata.name", pod);
    for (EnvVar variable : container.getEnv()) {
      environment.put(
          variable.getName(),
          variable.getValueFrom() == null
              ? variable.getValue()
              : fields.get(variable.getValueFrom().getFieldRef().getFieldPath()));
    }
    return environment;
  }

  private void project(Volume volume, Path mounted) throws IOException {
    Map<String, String> secret = secrets.get(volume.getSecret().getSecretName());
    List<KeyToPath> items = volume.getSecret().getItems();
    if (items.isEmpty()) {
      for (String key : secret.keySet()) {
        Files.writeString(mounted.resolve(key), secret.get(key));
      }
    }
    for (KeyToPath item : items) {
      Files.writeString(mounted.resolve(item.getPath()), secret.get(item.getKey()));
    }
  }

  private void project(List<VolumeProjection> sources, Path mounted) throws IOException {
    for (VolumeProjection source : sources) {
      if (source.getServiceAccountToken() != null) {
        Files.writeString(mounted.resolve(source.getServiceAccountToken().getPath()), POD_TOKEN);
        continue;
      }
      for (KeyToPath item : source.getConfigMap().getItems()) {
        Files.writeString(
            mounted.resolve(item.getPath()),
            secrets.get(source.getConfigMap().getName()).get(item.getKey()));
      }
    }
  }

  private void runUsersJob(Manifests chart, Distribution kv) throws Exception {
    PodSpec spec = chart.get(Job.class, "db-users").getSpec().getTemplate().getSpec();
    String host = "job" + DOMAIN;
    Map<String, String> variables = containers.localize(host, create(spec, "job"));
    List<String> command = spec.getContainers().get(0).getCommand();
    ProcessBuilder builder =
        kv.builder(
            Path.of(command.get(0)), command.get(1), containers.localize(host, command.get(2)));
    builder.environment().put("PATH", kv.home().resolve("bin") + ":" + System.getenv("PATH"));
    assertSucceeds(builder, variables);
  }

  private void assertSucceeds(ProcessBuilder builder, Map<String, String> variables)
      throws Exception {
    builder.environment().putAll(variables);
    builder
        .environment()
        .put("JDK_JAVA_OPTIONS", "\"-Djdk.net.hosts.file=" + LocalContainers.hostsFile() + "\"");
    Path log = directory.resolve("job.log");
    Process job = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      boolean succeeded = job.waitFor(2, TimeUnit.MINUTES) && job.exitValue() == 0;
      assertThat(succeeded).as(Files.readString(log)).isTrue();
    } finally {
      job.destroyForcibly();
    }
  }

  private void awaitProbes(Container container, String pod, SSLContext trust) throws Exception {
    for (Probe probe :
        List.of(
            container.getStartupProbe(),
            container.getLivenessProbe(),
            container.getReadinessProbe())) {
      var get = probe.getHttpGet();
      int port =
          container.getPorts().stream()
              .filter(each -> each.getName().equals(get.getPort().getStrVal()))
              .findFirst()
              .orElseThrow()
              .getContainerPort();
      URI url =
          URI.create(
              "%s://%s:%s%s"
                  .formatted(
                      get.getScheme(),
                      pod + DOMAIN,
                      containers.port(pod + DOMAIN, port),
                      get.getPath()));
      Awaits.until(url + " answers 200", () -> status(url, trust) == 200);
    }
  }

  private static int status(URI url, SSLContext trust) throws IOException {
    HttpURLConnection connection = (HttpURLConnection) url.toURL().openConnection();
    if (connection instanceof HttpsURLConnection secure) {
      secure.setSSLSocketFactory(trust.getSocketFactory());
    }
    try {
      return connection.getResponseCode();
    } finally {
      connection.disconnect();
    }
  }

  private static SSLContext trusting(Path authority) throws Exception {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    try (InputStream pem = Files.newInputStream(authority)) {
      store.setCertificateEntry(
          "ca", CertificateFactory.getInstance("X.509").generateCertificate(pem));
    }
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context;
  }
}
