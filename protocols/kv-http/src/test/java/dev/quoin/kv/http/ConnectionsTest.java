package dev.quoin.kv.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests HTTP/1.1 connection handling on raw sockets. */
final class ConnectionsTest {
  private static final String TARGET_AND_HOST =
      "/v1/keyspaces/default/entries/a HTTP/1.1\r\nHost: localhost\r\n";

  private static WebNode node;

  @BeforeAll
  static void start(@TempDir Path directory) {
    node = WebNode.start(directory, "max-frame = 64 KiB");
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  /** Reads until the received text ends with {@code end}. */
  private static String readUntil(InputStream in, String end) throws Exception {
    StringBuilder received = new StringBuilder();
    while (!received.toString().endsWith(end)) {
      int next = in.read();
      assertThat(next).as("end of stream after: %s", received).isNotNegative();
      received.append((char) next);
    }
    return received.toString();
  }

  @Test
  void pipelinedRequestsAreAnsweredInOrder() throws Exception {
    StringBuilder pipeline = new StringBuilder();
    for (int i = 0; i < 50; i++) {
      pipeline
          .append("PUT ")
          .append(TARGET_AND_HOST)
          .append("Content-Length: 2\r\n\r\n")
          .append(10 + i);
      pipeline.append("GET ").append(TARGET_AND_HOST).append("\r\n");
    }
    String received = node.sendRaw(pipeline.toString());
    int from = 0;
    for (int i = 0; i < 50; i++) {
      from = received.indexOf("\r\n\r\n" + (10 + i), from);
      assertThat(from).as("answer %s", i).isPositive();
    }
  }

  @Test
  void putAcceptsAChunkedBody() throws Exception {
    String chunks = "3\r\nabc\r\n1;x=y\r\nd\r\n0\r\nTrailer: x\r\n\r\n";
    String received =
        node.sendRaw(
            "PUT "
                + TARGET_AND_HOST
                + "Transfer-Encoding: chunked\r\n\r\n"
                + chunks
                + "GET "
                + TARGET_AND_HOST
                + "\r\n");
    assertThat(received).startsWith("HTTP/1.1 204 No Content\r\n").endsWith("\r\n\r\nabcd");
  }

  @Test
  void httpExpectContinueGets100ForASmallBodyAnd413ForAnOversizedOne() throws Exception {
    try (Socket socket = node.connect()) {
      OutputStream out = socket.getOutputStream();
      String head = "PUT " + TARGET_AND_HOST + "Expect: 100-continue\r\nContent-Length: ";
      out.write((head + "1\r\n\r\n").getBytes(ISO_8859_1));
      readUntil(socket.getInputStream(), "HTTP/1.1 100 Continue\r\n\r\n");
      out.write('x');
      assertThat(readUntil(socket.getInputStream(), "\r\n\r\n")).startsWith("HTTP/1.1 204 ");
      out.write((head + "1000000\r\n\r\n").getBytes(ISO_8859_1));
      assertThat(readUntil(socket.getInputStream(), "}\n")).startsWith("HTTP/1.1 413 ");
      assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }
  }

  @Test
  void keepAliveFollowsTheHttpVersionAndConnectionHeader() throws Exception {
    node.send("PUT", "/v1/keyspaces/default/entries/a", "x");
    try (Socket socket = node.connect()) {
      InputStream in = socket.getInputStream();
      socket.getOutputStream().write(("HEAD " + TARGET_AND_HOST + "\r\n").getBytes(ISO_8859_1));
      assertThat(readUntil(in, "\r\n\r\n")).contains("\r\nContent-Length: 1\r\n");
      socket.getOutputStream().write("GET /livez HTTP/1.0\r\n\r\n".getBytes(ISO_8859_1));
      assertThat(readUntil(in, "alive\n")).contains("\r\nConnection: close\r\n");
      assertThat(in.read()).isEqualTo(-1);
    }
    try (Socket socket = node.connect()) {
      InputStream in = socket.getInputStream();
      String old = "GET /livez HTTP/1.0\r\nConnection: keep-alive\r\n\r\n";
      socket.getOutputStream().write(old.getBytes(ISO_8859_1));
      assertThat(readUntil(in, "alive\n")).contains("\r\nConnection: keep-alive\r\n");
      socket
          .getOutputStream()
          .write(("GET " + TARGET_AND_HOST + "Connection: close\r\n\r\n").getBytes(ISO_8859_1));
      assertThat(readUntil(in, "\r\n\r\nx")).contains("\r\nConnection: close\r\n");
      assertThat(in.read()).isEqualTo(-1);
    }
  }

  @Test
  void oversizedUriHeadersAndBodyAreRejected() throws Exception {
    String long9 = "x".repeat(9 << 10);
    assertThat(node.sendRaw("GET /" + long9.repeat(4) + " HTTP/1.1\r\n\r\n"))
        .startsWith("HTTP/1.1 414 ");
    assertThat(
            node.sendRaw("GET " + TARGET_AND_HOST + "A: " + long9 + "\r\nB: " + long9 + "\r\n\r\n"))
        .startsWith("HTTP/1.1 431 ");
    assertThat(node.sendRaw("PUT " + TARGET_AND_HOST + "Content-Length: 70000\r\n\r\nx"))
        .startsWith("HTTP/1.1 413 ")
        .contains("65536");
    String chunk = "1\r\nx\r\n".repeat(20_000);
    assertThat(
            node.sendRaw("PUT " + TARGET_AND_HOST + "Transfer-Encoding: chunked\r\n\r\n" + chunk))
        .startsWith("HTTP/1.1 413 ");
  }

  @Test
  void ambiguousOrMalformedRequestGets400() throws Exception {
    assertThat(
            node.sendRaw(
                "PUT "
                    + TARGET_AND_HOST
                    + "Content-Length: 1\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n"))
        .startsWith("HTTP/1.1 400 ");
    assertThat(
            node.sendRaw(
                "PUT " + TARGET_AND_HOST + "Content-Length: 1\r\nContent-Length: 2\r\n\r\nxy"))
        .startsWith("HTTP/1.1 400 ");
    assertThat(node.sendRaw("GET " + TARGET_AND_HOST + "Host: localhost\r\n\r\n"))
        .startsWith("HTTP/1.1 400 ");
    assertThat(node.sendRaw("GET /livez HTTP/1.1\r\n\r\n")).startsWith("HTTP/1.1 400 ");
    assertThat(node.sendRaw("hello\r\n\r\n")).startsWith("HTTP/1.1 400 ");
    assertThat(node.sendRaw("GET livez HTTP/1.1\r\nHost: localhost\r\n\r\n"))
        .startsWith("HTTP/1.1 400 ");
    assertThat(node.sendRaw("GET http://localhost/livez HTTP/1.1\r\nHost: localhost\r\n\r\n"))
        .startsWith("HTTP/1.1 200 ");
  }

  @Test
  @Tag("integration")
  void incompleteRequestTimesOutWith408(@TempDir Path directory) throws Exception {
    try (WebNode impatient = WebNode.start(directory, "handshake-timeout = 500 ms");
        Socket socket = impatient.connect()) {
      socket.getOutputStream().write(("PUT " + TARGET_AND_HOST).getBytes(ISO_8859_1));
      assertThat(readUntil(socket.getInputStream(), "}\n"))
          .startsWith("HTTP/1.1 408 ")
          .contains("DEADLINE_EXCEEDED");
      assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }
  }

  @Test
  void http2PrefaceGetsAWrongProtocolMessage() throws Exception {
    assertThat(node.sendRaw("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")).contains("this port expects http");
  }
}
