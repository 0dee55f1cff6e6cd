package dev.quoin.kv.transport.netty;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.listener.loop.EventLoops;
import dev.quoin.kv.listener.server.ConnectionContext;
import dev.quoin.kv.listener.server.ListenerContext;
import dev.quoin.kv.listener.server.Match;
import dev.quoin.kv.listener.server.MemoryBudget;
import dev.quoin.kv.listener.server.NettyServer;
import dev.quoin.kv.listener.server.TlsHandlers;
import dev.quoin.kv.listener.server.WireProtocol;
import dev.quoin.kv.resp.testing.StoreHandler;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.tls.TlsFiles;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.spi.transport.Connection;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.ListenOptions;
import dev.quoin.kv.spi.transport.Listener;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.Seeds;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslEngine;
import io.netty.handler.ssl.SslHandler;
import io.netty.pkitesting.CertificateBuilder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
@Tag("integration")
final class TlsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration DAY = Duration.ofDays(1);

  @TempDir private Path directory;

  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private TestCa authority;
  private TestCa otherCa;

  @BeforeEach
  void makeAuthorities() throws Exception {
    authority = new TestCa(directory, "authority");
    otherCa = new TestCa(directory, "stranger");
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable resource : opened) {
      resource.close();
    }
  }

  private Listener listen(TlsFiles files) {
    return listen(ListenOptions.at(new Endpoint("localhost", 0)).tls(Tls.open(files)));
  }

  private Listener listen(ListenOptions options) {
    Listener listener = NettyTransport.server().listen(options, new StoreHandler());
    opened.push(listener);
    return listener;
  }

  private ClientTransport client(Tls tls) {
    ClientTransport client = NettyTransport.client(NettyOptions.builder().tls(tls).build());
    opened.push(client);
    return client;
  }

  private static void ping(Connection connection) throws Exception {
    assertThat(CallResult.of(connection, new Request.Ping()).answer())
        .isEqualTo(new Response.Done());
  }

  private static KvException refusal(ClientTransport client, Listener listener) throws Exception {
    try {
      throw new AssertionError(
          client.connect(listener.endpoint(), TIMEOUT).get() + " is connected");
    } catch (ExecutionException e) {
      return (KvException) e.getCause();
    }
  }

  @Test
  void clientThatTrustsTheCaCanConnect() throws Exception {
    Listener listener = listen(TestCa.noClientAuth(authority.files("node")));
    ping(client(authority.trust()).connect(listener.endpoint(), TIMEOUT).get());
  }

  @ParameterizedTest
  @ValueSource(strings = {"PING\r\n", "{\"op\":\"ping\"}\n"})
  void redisAndJsonProtocolRepliesAreTheSameOverTlsAsInPlaintext(String input) throws Exception {
    Listener listener = listen(TestCa.noClientAuth(authority.files("node")));
    String plain = send(input, listen(ListenOptions.at(new Endpoint("localhost", 0))));
    try (SSLSocket socket = socket(authority.trust(), listener)) {
      socket.getOutputStream().write(input.getBytes(UTF_8));
      // As without TLS, requests sent before the half-close are answered.
      socket.shutdownOutput();
      assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8)).isEqualTo(plain);
    }
  }

  private static SSLSocket socket(Tls tls, Listener listener) throws Exception {
    Endpoint at = listener.endpoint();
    SSLSocket socket =
        (SSLSocket) tls.context().getSocketFactory().createSocket(at.host(), at.port());
    socket.setSoTimeout((int) TIMEOUT.toMillis());
    return socket;
  }

  private static String send(String text, Listener listener) throws Exception {
    try (RawPeer peer = new RawPeer(listener.endpoint())) {
      peer.send(text.getBytes(UTF_8));
      peer.halfClose();
      return new String(peer.readAll(), UTF_8);
    }
  }

  @Test
  void clientRejectsExpiredWrongHostAndUntrustedServerCertificates() throws Exception {
    TlsFiles expired = authority.files("over", "localhost", Duration.ofHours(-1));
    TlsFiles wrongHost = authority.files("elsewhere", "elsewhere.example", DAY);
    ClientTransport client = client(authority.trust());
    assertThat(refusal(client, listen(TestCa.noClientAuth(expired))))
        .hasMessageContaining("has an expired certificate");
    assertThat(refusal(client, listen(TestCa.noClientAuth(wrongHost))))
        .hasMessageContaining("failed verification")
        .hasMessageContaining("localhost");
    assertThat(refusal(client, listen(TestCa.noClientAuth(otherCa.files("other")))))
        .hasMessageContaining("has a certificate that was not issued by the configured CA");
  }

  @Test
  void mutualTlsRejectsMissingUntrustedAndExpiredClientCertificates() throws Exception {
    Listener listener = listen(authority.files("node"));
    ping(client(Tls.open(authority.files("alice"))).connect(listener.endpoint(), TIMEOUT).get());
    TlsFiles untrusted = otherCa.files("mallory");
    TlsFiles expired = authority.files("late", "localhost", Duration.ofHours(-1));
    for (Tls tls :
        new Tls[] {
          authority.trust(),
          Tls.open(new TlsFiles(untrusted.certificate(), untrusted.key(), authority.file())),
          Tls.open(expired)
        }) {
      KvException failure = refusal(client(tls), listener);
      assertThat(failure.code()).isEqualTo(ErrorCode.UNSUPPORTED);
      assertThat(failure)
          .hasMessageContaining("if it requires a client certificate, accepts this one");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void serverSeesTheClientCertificateSubjectOnlyWithMutualTls(boolean requiresClientAuth)
      throws Exception {
    TlsFiles files = authority.files("node");
    Tls tls = Tls.open(requiresClientAuth ? files : TestCa.noClientAuth(files));
    ListenOptions options = ListenOptions.at(new Endpoint("localhost", 0)).tls(tls);
    ListenerContext service =
        new ListenerContext(
            new StoreHandler(),
            options,
            Platform.system().clock(),
            "",
            MemoryBudget.of(0, 1 << 20));
    Listener listener =
        new NettyServer(List.of(new WhoAmI())).listen(EventLoops.open("test", 1, true), service);
    opened.push(listener);
    try (SSLSocket socket = socket(Tls.open(authority.files("alice")), listener)) {
      socket.getOutputStream().write('?');
      assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
          .isEqualTo(requiresClientAuth ? "CN=alice" : "null");
    }
  }

  /** Responds to any input with the subject of the client's certificate. */
  private static final class WhoAmI implements WireProtocol {
    @Override
    public String name() {
      return "whoami";
    }

    @Override
    public Match recognise(ByteBuf firstBytes) {
      return Match.YES;
    }

    @Override
    public void install(ChannelPipeline pipeline, ConnectionContext context) {
      context.close(Unpooled.copiedBuffer(String.valueOf(context.login().subject()), UTF_8));
    }

    @Override
    public ByteBuf refusal(ByteBufAllocator allocator, KvException failure) {
      return Unpooled.copiedBuffer(String.valueOf(failure.getMessage()), UTF_8);
    }
  }

  @Test
  void stalledTlsHandshakeIsDisconnected() throws Exception {
    Listener listener =
        listen(
            ListenOptions.at(new Endpoint("localhost", 0))
                .tls(Tls.open(authority.files("node")))
                .timeouts(Duration.ofMillis(200), TIMEOUT));
    byte[] hello = ClientHello.of(authority.trust());
    try (RawPeer peer = new RawPeer(listener.endpoint())) {
      peer.send(Arrays.copyOf(hello, hello.length / 2));
      peer.readAll();
      Awaits.until("the connection is closed", () -> listener.connections() == 0);
    }
  }

  @Test
  void plaintextClientOnATlsPortAndTlsClientOnAPlaintextPortGetAClearError() throws Exception {
    Listener secure = listen(authority.files("node"));
    Listener plain = listen(ListenOptions.at(new Endpoint("localhost", 0)));
    ClientTransport plaintextClient = NettyTransport.client();
    opened.push(plaintextClient);
    assertThat(refusal(plaintextClient, secure)).hasMessageContaining("this port requires TLS");
    assertThat(send("PING\r\n", secure)).startsWith("-").contains("this port requires TLS");
    assertThat(send("GET / HTTP/1.1\r\n\r\n", secure))
        .startsWith("HTTP/1.1 400")
        .contains("this port expects TLS");
    assertThat(refusal(client(authority.trust()), plain))
        .hasMessageContaining("check that the port uses TLS");
  }

  @Test
  @SuppressWarnings("ReferenceEquality") // A reload creates another context.
  void certificateReloadKeepsExistingConnectionsOpen() throws Exception {
    Listener listener = listen(TestCa.noClientAuth(authority.files("node")));
    ClientTransport before = client(authority.trust());
    Connection old = before.connect(listener.endpoint(), TIMEOUT).get();
    ClientTransport after = client(otherCa.trust());
    assertThat(refusal(after, listener)).hasMessageContaining("not issued by the configured CA");

    TlsFiles files = otherCa.files("node");
    Awaits.until(
        "the listener has its new certificate",
        () ->
            after
                .connect(listener.endpoint(), TIMEOUT)
                .handle((made, failure) -> failure == null)
                .get());
    ping(old);
    assertThat(refusal(before, listener)).hasMessageContaining("not issued by the configured CA");

    Files.writeString(files.key(), "nonsense");
    Path seen = directory.resolve("later.pem");
    Tls later = Tls.open(TlsFiles.authority(Files.copy(authority.file(), seen)));
    var context = later.context();
    Files.copy(otherCa.file(), seen, StandardCopyOption.REPLACE_EXISTING);
    Awaits.until("the files are reloaded", () -> later.context() != context);
    ping(after.connect(listener.endpoint(), TIMEOUT).get());
    ping(old);
  }

  @Test
  void invalidCertificateOrKeyFileIsNamedInTheError() throws Exception {
    TlsFiles good = authority.files("node");
    TlsFiles other = authority.files("other");
    Path missing = directory.resolve("missing");
    assertOpenFails(new TlsFiles(missing, good.key(), null), missing + ": no such file");
    assertOpenFails(
        new TlsFiles(good.key(), good.key(), null), good.key() + ": no readable certificate");
    assertOpenFails(
        new TlsFiles(good.certificate(), good.certificate(), null),
        good.certificate() + ": CERTIFICATE (expected: an unencrypted private key in PKCS#8");
    assertOpenFails(
        new TlsFiles(good.certificate(), other.key(), null),
        other.key() + ": the key of another certificate (expected: the key of the certificate in ");
    assertThatThrownBy(() -> new TlsFiles(good.certificate(), null, null))
        .hasMessageContaining("has no key; specify both files");
  }

  @Test
  void tlsServerAcceptsOnePemFileWithBothCertificateAndPrivateKey() throws Exception {
    TlsFiles separate = authority.files("node");
    String certificate = Files.readString(separate.certificate());
    String key = Files.readString(separate.key());
    for (String content : new String[] {certificate + key, key + certificate}) {
      Path both = Files.writeString(Files.createTempFile(directory, "both", ".pem"), content);
      Listener listener =
          listen(TestCa.noClientAuth(new TlsFiles(both, both, separate.authority())));
      ping(client(authority.trust()).connect(listener.endpoint(), TIMEOUT).get());
    }
  }

  private static void assertOpenFails(TlsFiles files, String message) {
    assertThatThrownBy(() -> Tls.open(files))
        .isInstanceOf(KvException.class)
        .hasMessageContaining(message);
  }

  @Test
  void malformedTlsRecordsCloseOnlyTheirOwnConnection() throws Exception {
    Random random = new Random(Seeds.next("malformed TLS"));
    Listener listener = listen(TestCa.noClientAuth(authority.files("node")));
    Connection bystander = client(authority.trust()).connect(listener.endpoint(), TIMEOUT).get();
    byte[] hello = ClientHello.of(authority.trust());
    for (int i = 0; i < 300; i++) {
      byte[] bytes = hello.clone();
      for (int changes = 1 + random.nextInt(8); changes > 0; changes--) {
        bytes[1 + random.nextInt(bytes.length - 1)] = (byte) random.nextInt();
      }
      try (RawPeer peer = new RawPeer(listener.endpoint())) {
        peer.send(bytes);
        peer.halfClose();
        peer.readAll();
      }
    }
    ping(bystander);
    Awaits.until("the bad connections are closed", () -> listener.connections() == 1);
  }

  @Test
  void certificateCloseToExpiryIsLogged() throws Exception {
    Logger logger = Logger.getLogger(Tls.class.getName());
    List<String> warnings = new CopyOnWriteArrayList<>();
    Handler handler =
        new Handler() {
          @Override
          public void publish(LogRecord line) {
            warnings.add(line.getMessage());
          }

          @Override
          public void flush() {}

          @Override
          public void close() {}
        };
    logger.addHandler(handler);
    try {
      Tls.open(authority.files("later", "localhost", Duration.ofDays(60)));
      assertThat(warnings).noneMatch(line -> line.contains("is valid until"));
      Tls.open(authority.files("soon", "localhost", DAY));
      assertThat(warnings).filteredOn(line -> line.contains("is valid until")).hasSize(1);
    } finally {
      logger.removeHandler(handler);
    }
  }

  @ParameterizedTest
  @CsvSource({"rsa2048, true", "ecp256, true", "ecp384, true", "ed25519, false", "ed448, false"})
  void tlsUsesOpenSslOnlyForKeyAlgorithmsThatOpenSslSupports(
      CertificateBuilder.Algorithm algorithm, boolean isNative) throws Exception {
    assumeTrue(OpenSsl.isAvailable(), "no native TLS library for this platform");
    TestCa issuer = new TestCa(directory, "issuer", algorithm);
    Tls tls = Tls.open(issuer.files("node"));
    for (SslHandler handler :
        List.of(
            TlsHandlers.accepting(
                Tls.open(TestCa.noClientAuth(issuer.files("open"))), ByteBufAllocator.DEFAULT),
            TlsHandlers.connecting(tls, ByteBufAllocator.DEFAULT, "localhost", 1))) {
      assertThat(handler.engine() instanceof OpenSslEngine).isEqualTo(isNative);
    }
    Listener listener = listen(issuer.files("node"));
    ping(client(Tls.open(issuer.files("alice"))).connect(listener.endpoint(), TIMEOUT).get());
    ping(client(Tls.client(tls::context)).connect(listener.endpoint(), TIMEOUT).get());
  }

  @ParameterizedTest
  @CsvSource({"ed25519, true", "ed25519, false", "ed448, true", "ed448, false"})
  void certificateMayUseAnotherKeyAlgorithmThanItsCa(
      CertificateBuilder.Algorithm algorithm, boolean isServer) throws Exception {
    TlsFiles usual = authority.files("usual");
    authority.issueFor(algorithm);
    TlsFiles other = authority.files("other");
    ping(
        client(Tls.open(isServer ? usual : other))
            .connect(listen(isServer ? other : usual).endpoint(), TIMEOUT)
            .get());
  }

  @Test
  void tlsDataRecordIsNotMistakenForACloseAlertOfTheSameSize() throws Exception {
    Listener listener = listen(TestCa.noClientAuth(authority.files("node")));
    String plain = send("PING\r\nPING\r\n", listen(ListenOptions.at(new Endpoint("localhost", 0))));
    Endpoint at = listener.endpoint();
    try (CorkedSocket raw = new CorkedSocket(at);
        SSLSocket socket =
            (SSLSocket)
                authority
                    .trust()
                    .context()
                    .getSocketFactory()
                    .createSocket(raw, at.host(), at.port(), true)) {
      socket.setSoTimeout((int) TIMEOUT.toMillis());
      socket.startHandshake();
      raw.cork();
      socket.getOutputStream().write("PING\r\nPING".getBytes(UTF_8));
      socket.getOutputStream().write("\r\n".getBytes(UTF_8));
      raw.sendAndHalfClose();
      assertThat(new String(socket.getInputStream().readNBytes(plain.length()), UTF_8))
          .isEqualTo(plain);
    }
  }

  /** A socket that can send several TLS records in one segment. */
  private static final class CorkedSocket extends Socket {
    private final OutputStream direct;
    private OutputStream target;
    private final ByteArrayOutputStream held = new ByteArrayOutputStream();

    CorkedSocket(Endpoint at) throws IOException {
      super(at.host(), at.port());
      direct = super.getOutputStream();
      target = direct;
    }

    void cork() {
      target = held;
    }

    void sendAndHalfClose() throws IOException {
      held.writeTo(direct);
      shutdownOutput();
    }

    @Override
    public OutputStream getOutputStream() {
      return new OutputStream() {
        @Override
        public void write(int b) throws IOException {
          target.write(b);
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
          target.write(bytes, from, length);
        }
      };
    }
  }

  @Test
  void aClientDoesNotReconnectAfterTheCertificateHasExpired() throws Exception {
    Listener listener =
        listen(TestCa.noClientAuth(authority.files("node", "localhost", Duration.ofSeconds(4))));
    ClientTransport client = client(authority.trust());
    ping(client.connect(listener.endpoint(), TIMEOUT).get());
    Awaits.until(
        "the client rejects the certificate",
        () ->
            client
                .connect(listener.endpoint(), TIMEOUT)
                .handle((made, failure) -> {
                  if (made != null) {
                    made.close();
                  }
                  return failure != null;
                })
                .get());
  }

  @ParameterizedTest
  @CsvSource({"true, 0", "true, 1", "true, 51", "false, 0", "false, 51"})
  void aSlowReaderGetsAllRepliesAfterItsHalfClose(boolean isSecure, int closesAt) throws Exception {
    Listener listener =
        isSecure
            ? listen(TestCa.noClientAuth(authority.files("node")))
            : listen(ListenOptions.at(new Endpoint("localhost", 0)));
    Endpoint at = listener.endpoint();
    String value = "x".repeat(100_000);
    int gets = 300;
    String commands =
        "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$100000\r\n" + value + "\r\n" + "GET k\r\n".repeat(gets);
    try (Socket socket =
        isSecure ? socket(authority.trust(), listener) : new Socket(at.host(), at.port())) {
      socket.setSoTimeout((int) TIMEOUT.toMillis());
      socket.getOutputStream().write(commands.getBytes(UTF_8));
      if (closesAt == 0) {
        socket.shutdownOutput();
      }
      InputStream replies = socket.getInputStream();
      assertThat(replies.readNBytes(5)).asString().isEqualTo("+OK\r\n");
      byte[] reply = ("$100000\r\n" + value + "\r\n").getBytes(UTF_8);
      for (int i = 0; i < gets; i++) {
        Thread.sleep(i % 50 == 0 ? 30 : 0); // lets the socket's buffers fill
        assertThat(Arrays.equals(replies.readNBytes(reply.length), reply))
            .as("reply %s", i)
            .isTrue();
        if (i + 1 == closesAt) {
          socket.shutdownOutput();
        }
      }
      assertThat(replies.read()).isEqualTo(-1);
    }
  }

  @Test
  void pendingReplyIsSentAfterTheClientsTlsCloseNotify() throws Exception {
    StoreHandler node = new StoreHandler();
    RequestHandler slow =
        (context, request, responder) ->
            CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS)
                .execute(() -> node.handle(context, request, responder));
    Listener listener =
        NettyTransport.server()
            .listen(
                ListenOptions.at(new Endpoint("localhost", 0))
                    .tls(Tls.open(TestCa.noClientAuth(authority.files("node")))),
                slow);
    opened.push(listener);
    Endpoint at = listener.endpoint();
    // Without autoClose, shutting down the output sends the alert and keeps the TCP stream open.
    try (Socket raw = new Socket(at.host(), at.port());
        SSLSocket socket =
            (SSLSocket)
                authority
                    .trust()
                    .context()
                    .getSocketFactory()
                    .createSocket(raw, at.host(), at.port(), false)) {
      socket.setSoTimeout((int) TIMEOUT.toMillis());
      socket.getOutputStream().write("GET k\r\n".getBytes(UTF_8));
      socket.shutdownOutput();
      assertThat(socket.getInputStream().readNBytes(5)).asString().isEqualTo("$-1\r\n");
    }
  }
}
