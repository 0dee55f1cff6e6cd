package dev.quoin.kv.transport.netty;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.netty.loop.EventLoops;
import dev.quoin.kv.netty.server.ConnectionContext;
import dev.quoin.kv.netty.server.ListenerContext;
import dev.quoin.kv.netty.server.Match;
import dev.quoin.kv.netty.server.MemoryBudget;
import dev.quoin.kv.netty.server.NettyServer;
import dev.quoin.kv.netty.server.TlsHandlers;
import dev.quoin.kv.netty.server.WireProtocol;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Who reaches a port with TLS, and what the others are told. */
@Timeout(60)
final class TlsTest {
  private static final Duration LONG = Duration.ofSeconds(10);
  private static final Duration DAY = Duration.ofDays(1);

  @TempDir private Path directory;

  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private Authority authority;
  private Authority stranger;

  @BeforeEach
  void makeAuthorities() throws Exception {
    authority = new Authority(directory, "authority");
    stranger = new Authority(directory, "stranger");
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
    Listener listener = NettyTransport.server().listen(options, new MapNode());
    opened.push(listener);
    return listener;
  }

  private ClientTransport client(Tls tls) {
    ClientTransport client = NettyTransport.client(NettyOptions.builder().tls(tls).build());
    opened.push(client);
    return client;
  }

  private static void ping(Connection connection) throws Exception {
    assertThat(Told.of(connection, new Request.Ping()).answer()).isEqualTo(new Response.Done());
  }

  private static KvException refusal(ClientTransport client, Listener listener) throws Exception {
    try {
      throw new AssertionError(client.connect(listener.endpoint(), LONG).get() + " is connected");
    } catch (ExecutionException e) {
      return (KvException) e.getCause();
    }
  }

  @Test
  void aClientThatKnowsTheAuthorityIsServed() throws Exception {
    Listener listener = listen(Authority.forAnybody(authority.files("node")));
    ping(client(authority.trust()).connect(listener.endpoint(), LONG).get());
  }

  @ParameterizedTest
  @ValueSource(strings = {"PING\r\n", "{\"op\":\"ping\"}\n"})
  void theProtocolsOfTextAreSpokenAsWell(String said) throws Exception {
    Listener listener = listen(Authority.forAnybody(authority.files("node")));
    String plain = say(said, listen(ListenOptions.at(new Endpoint("localhost", 0))));
    try (SSLSocket socket = socket(authority.trust(), listener)) {
      socket.getOutputStream().write(said.getBytes(UTF_8));
      // As for a client without TLS, what was asked before is answered.
      socket.shutdownOutput();
      assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8)).isEqualTo(plain);
    }
  }

  private static SSLSocket socket(Tls tls, Listener listener) throws Exception {
    Endpoint at = listener.endpoint();
    SSLSocket socket =
        (SSLSocket) tls.context().getSocketFactory().createSocket(at.host(), at.port());
    socket.setSoTimeout((int) LONG.toMillis());
    return socket;
  }

  private static String say(String words, Listener listener) throws Exception {
    try (RawPeer peer = new RawPeer(listener.endpoint())) {
      peer.send(words.getBytes(UTF_8));
      peer.halfClose();
      return new String(peer.readAll(), UTF_8);
    }
  }

  @Test
  void aNodeThatIsNotTheOneIsNotSpokenTo() throws Exception {
    TlsFiles over = authority.files("over", "localhost", Duration.ofHours(-1));
    TlsFiles elsewhere = authority.files("elsewhere", "elsewhere.example", DAY);
    ClientTransport client = client(authority.trust());
    assertThat(refusal(client, listen(Authority.forAnybody(over))))
        .hasMessageContaining("has an expired certificate");
    assertThat(refusal(client, listen(Authority.forAnybody(elsewhere))))
        .hasMessageContaining("failed verification")
        .hasMessageContaining("localhost");
    assertThat(refusal(client, listen(Authority.forAnybody(stranger.files("other")))))
        .hasMessageContaining("has a certificate that was not issued by the configured CA");
  }

  @Test
  void whereClientsNeedACertificateNobodyElseIsServed() throws Exception {
    Listener listener = listen(authority.files("node"));
    ping(client(Tls.open(authority.files("alice"))).connect(listener.endpoint(), LONG).get());
    TlsFiles theirs = stranger.files("mallory");
    TlsFiles over = authority.files("late", "localhost", Duration.ofHours(-1));
    for (Tls tls :
        new Tls[] {
          authority.trust(),
          Tls.open(new TlsFiles(theirs.certificate(), theirs.key(), authority.file())),
          Tls.open(over)
        }) {
      KvException why = refusal(client(tls), listener);
      assertThat(why.code()).isEqualTo(ErrorCode.UNSUPPORTED);
      assertThat(why).hasMessageContaining("if it requires a client certificate, accepts this one");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aProtocolIsToldWhoTheClientIs(boolean known) throws Exception {
    TlsFiles files = authority.files("node");
    Tls tls = Tls.open(known ? files : Authority.forAnybody(files));
    ListenOptions options = ListenOptions.at(new Endpoint("localhost", 0)).tls(tls);
    ListenerContext service =
        new ListenerContext(
            new MapNode(), options, Platform.system().clock(), "", MemoryBudget.of(0, 1 << 20));
    Listener listener =
        new NettyServer(List.of(new WhoAmI())).listen(EventLoops.open("test", 1, true), service);
    opened.push(listener);
    try (SSLSocket socket = socket(Tls.open(authority.files("alice")), listener)) {
      socket.getOutputStream().write('?');
      assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
          .isEqualTo(known ? "CN=alice" : "null");
    }
  }

  /** Answers anything with whom the client's certificate names. */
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
      context.close(Unpooled.copiedBuffer(String.valueOf(context.subject()), UTF_8));
    }

    @Override
    public ByteBuf refusal(ByteBufAllocator allocator, KvException why) {
      return Unpooled.copiedBuffer(String.valueOf(why.getMessage()), UTF_8);
    }
  }

  @Test
  void whoeverStopsWithinTheHandshakeIsHungUpOn() throws Exception {
    Listener listener =
        listen(
            ListenOptions.at(new Endpoint("localhost", 0))
                .tls(Tls.open(authority.files("node")))
                .timeouts(Duration.ofMillis(200), LONG));
    byte[] hello = ClientHello.of(authority.trust());
    try (RawPeer peer = new RawPeer(listener.endpoint())) {
      peer.send(Arrays.copyOf(hello, hello.length / 2));
      peer.readAll();
      Awaits.until("it has gone", () -> listener.connections() == 0);
    }
  }

  @Test
  void whoeverSpeaksPlainToTlsIsToldSoAndTheOtherWayRound() throws Exception {
    Listener secure = listen(authority.files("node"));
    Listener plain = listen(ListenOptions.at(new Endpoint("localhost", 0)));
    ClientTransport unaware = NettyTransport.client();
    opened.push(unaware);
    assertThat(refusal(unaware, secure)).hasMessageContaining("this port requires TLS");
    assertThat(say("PING\r\n", secure)).startsWith("-").contains("this port requires TLS");
    assertThat(say("GET / HTTP/1.1\r\n\r\n", secure))
        .startsWith("HTTP/1.1 400")
        .contains("this port expects TLS");
    assertThat(refusal(client(authority.trust()), plain))
        .hasMessageContaining("check that the port uses TLS");
  }

  @Test
  void certificatesAreExchangedWhileConnectionsStay() throws Exception {
    Listener listener = listen(Authority.forAnybody(authority.files("node")));
    ClientTransport before = client(authority.trust());
    Connection old = before.connect(listener.endpoint(), LONG).get();
    ClientTransport after = client(stranger.trust());
    assertThat(refusal(after, listener)).hasMessageContaining("not issued by the configured CA");

    TlsFiles files = stranger.files("node");
    Awaits.until(
        "the listener has its new certificate",
        () -> after.connect(listener.endpoint(), LONG).handle((made, why) -> why == null).get());
    ping(old);
    assertThat(refusal(before, listener)).hasMessageContaining("not issued by the configured CA");

    Files.writeString(files.key(), "nonsense");
    Path seen = directory.resolve("later.pem");
    Tls later = Tls.open(TlsFiles.authority(Files.copy(authority.file(), seen)));
    var context = later.context();
    Files.copy(stranger.file(), seen, StandardCopyOption.REPLACE_EXISTING);
    Awaits.until("the files were looked at again", () -> later.context() != context);
    ping(after.connect(listener.endpoint(), LONG).get());
    ping(old);
  }

  @Test
  void filesThatMakeNoSenseAreNamed() throws Exception {
    TlsFiles good = authority.files("node");
    TlsFiles other = authority.files("other");
    Path missing = directory.resolve("missing");
    refused(new TlsFiles(missing, good.key(), null), missing + ": no such file");
    refused(new TlsFiles(good.key(), good.key(), null), good.key() + ": no readable certificate");
    refused(
        new TlsFiles(good.certificate(), good.certificate(), null),
        good.certificate() + ": CERTIFICATE (expected: an unencrypted private key in PKCS#8");
    refused(
        new TlsFiles(good.certificate(), other.key(), null),
        other.key() + ": the key of another certificate (expected: the key of the certificate in ");
    assertThatThrownBy(() -> new TlsFiles(good.certificate(), null, null))
        .hasMessageContaining("has no key; specify both files");
  }

  @Test
  void aCertificateAndItsKeyMayShareAFile() throws Exception {
    TlsFiles separate = authority.files("node");
    String certificate = Files.readString(separate.certificate());
    String key = Files.readString(separate.key());
    for (String content : new String[] {certificate + key, key + certificate}) {
      Path both = Files.writeString(Files.createTempFile(directory, "both", ".pem"), content);
      Listener listener =
          listen(Authority.forAnybody(new TlsFiles(both, both, separate.authority())));
      ping(client(authority.trust()).connect(listener.endpoint(), LONG).get());
    }
  }

  private static void refused(TlsFiles files, String why) {
    assertThatThrownBy(() -> Tls.open(files))
        .isInstanceOf(KvException.class)
        .hasMessageContaining(why);
  }

  @Test
  void malformedRecordsEndTheirConnectionOnly() throws Exception {
    Random random = new Random(Seeds.next("malformed TLS"));
    Listener listener = listen(Authority.forAnybody(authority.files("node")));
    Connection bystander = client(authority.trust()).connect(listener.endpoint(), LONG).get();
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
    Awaits.until("they have gone", () -> listener.connections() == 1);
  }

  @Test
  void aNodeSaysThatItsCertificateEndsSoon() throws Exception {
    Logger logger = Logger.getLogger(Tls.class.getName());
    List<String> told = new CopyOnWriteArrayList<>();
    Handler handler =
        new Handler() {
          @Override
          public void publish(LogRecord line) {
            told.add(line.getMessage());
          }

          @Override
          public void flush() {}

          @Override
          public void close() {}
        };
    logger.addHandler(handler);
    try {
      Tls.open(authority.files("later", "localhost", Duration.ofDays(60)));
      assertThat(told).noneMatch(line -> line.contains("is valid until"));
      Tls.open(authority.files("soon", "localhost", DAY));
      assertThat(told).filteredOn(line -> line.contains("is valid until")).hasSize(1);
    } finally {
      logger.removeHandler(handler);
    }
  }

  @ParameterizedTest
  @CsvSource({"rsa2048, true", "ecp256, true", "ecp384, true", "ed25519, false", "ed448, false"})
  void openSslIsUsedForTheKeysThatItSupports(
      CertificateBuilder.Algorithm algorithm, boolean isNative) throws Exception {
    assumeTrue(OpenSsl.isAvailable(), "no native TLS library for this platform");
    Authority issuer = new Authority(directory, "issuer", algorithm);
    Tls tls = Tls.open(issuer.files("node"));
    for (SslHandler handler :
        List.of(
            TlsHandlers.accepting(
                Tls.open(Authority.forAnybody(issuer.files("open"))), ByteBufAllocator.DEFAULT),
            TlsHandlers.connecting(tls, ByteBufAllocator.DEFAULT, "localhost", 1))) {
      assertThat(handler.engine() instanceof OpenSslEngine).isEqualTo(isNative);
    }
    Listener listener = listen(issuer.files("node"));
    ping(client(Tls.open(issuer.files("alice"))).connect(listener.endpoint(), LONG).get());
    ping(client(Tls.client(tls::context)).connect(listener.endpoint(), LONG).get());
  }

  @ParameterizedTest
  @CsvSource({"ed25519, true", "ed25519, false", "ed448, true", "ed448, false"})
  void aPeerMayHaveAnotherKindOfKeyThanTheAuthority(
      CertificateBuilder.Algorithm algorithm, boolean isServer) throws Exception {
    TlsFiles usual = authority.files("usual");
    authority.issueFor(algorithm);
    TlsFiles other = authority.files("other");
    ping(
        client(Tls.open(isServer ? usual : other))
            .connect(listen(isServer ? other : usual).endpoint(), LONG)
            .get());
  }

  @Test
  void dataThatHasTheSizeOfAnAlertIsNotLostInAHalfClose() throws Exception {
    Listener listener = listen(Authority.forAnybody(authority.files("node")));
    String plain = say("PING\r\nPING\r\n", listen(ListenOptions.at(new Endpoint("localhost", 0))));
    Endpoint at = listener.endpoint();
    try (CorkedSocket raw = new CorkedSocket(at);
        SSLSocket socket =
            (SSLSocket)
                authority
                    .trust()
                    .context()
                    .getSocketFactory()
                    .createSocket(raw, at.host(), at.port(), true)) {
      socket.setSoTimeout((int) LONG.toMillis());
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
        listen(Authority.forAnybody(authority.files("node", "localhost", Duration.ofSeconds(4))));
    ClientTransport client = client(authority.trust());
    ping(client.connect(listener.endpoint(), LONG).get());
    Awaits.until(
        "the client rejects the certificate",
        () ->
            client
                .connect(listener.endpoint(), LONG)
                .handle(
                    (made, why) -> {
                      if (made != null) {
                        made.close();
                      }
                      return why != null;
                    })
                .get());
  }

  @ParameterizedTest
  @CsvSource({"true, 0", "true, 1", "true, 51", "false, 0", "false, 51"})
  void aSlowReaderGetsAllRepliesAfterItsHalfClose(boolean isSecure, int closesAt) throws Exception {
    Listener listener =
        isSecure
            ? listen(Authority.forAnybody(authority.files("node")))
            : listen(ListenOptions.at(new Endpoint("localhost", 0)));
    Endpoint at = listener.endpoint();
    String value = "x".repeat(100_000);
    int gets = 300;
    String commands =
        "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$100000\r\n" + value + "\r\n" + "GET k\r\n".repeat(gets);
    try (Socket socket =
        isSecure ? socket(authority.trust(), listener) : new Socket(at.host(), at.port())) {
      socket.setSoTimeout((int) LONG.toMillis());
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
  void aReplyOutlastsTheClientsCloseNotify() throws Exception {
    MapNode node = new MapNode();
    RequestHandler slow =
        (context, request, responder) ->
            CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS)
                .execute(() -> node.handle(context, request, responder));
    Listener listener =
        NettyTransport.server()
            .listen(
                ListenOptions.at(new Endpoint("localhost", 0))
                    .tls(Tls.open(Authority.forAnybody(authority.files("node")))),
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
      socket.setSoTimeout((int) LONG.toMillis());
      socket.getOutputStream().write("GET k\r\n".getBytes(UTF_8));
      socket.shutdownOutput();
      assertThat(socket.getInputStream().readNBytes(5)).asString().isEqualTo("$-1\r\n");
    }
  }
}
