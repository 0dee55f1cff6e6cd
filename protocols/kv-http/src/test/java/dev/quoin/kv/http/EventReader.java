package dev.quoin.kv.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Reads server-sent events on its own connection. */
final class EventReader implements AutoCloseable {
  private final Socket socket;
  private final BufferedReader in;
  private final List<String> head;

  /** Sends a GET with the given header lines, and reads the response head. */
  EventReader(int port, String target, String... headers) throws IOException {
    socket = new Socket("localhost", port);
    socket.setSoTimeout(20_000);
    String lines = headers.length == 0 ? "" : String.join("\r\n", headers) + "\r\n";
    socket
        .getOutputStream()
        .write(
            "GET %s HTTP/1.1\r\nHost: localhost\r\n%s\r\n"
                .formatted(target, lines)
                .getBytes(UTF_8));
    in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
    head = block();
  }

  List<String> head() {
    return head;
  }

  /** Returns the lines up to the next empty one; fewer at the end of the connection. */
  List<String> block() throws IOException {
    List<String> lines = new ArrayList<>();
    for (String line = in.readLine(); line != null && !line.isEmpty(); line = in.readLine()) {
      lines.add(line);
    }
    return lines;
  }

  /** Returns the next change, whose token is also the id of its event. */
  JsonNode change() throws IOException {
    List<String> event = block();
    while (event.size() == 2 && event.get(0).equals(":")) {
      event = block();
    }
    if (event.size() != 2) {
      throw new AssertionError("expected an id line and a data line: " + event);
    }
    JsonNode change = WebNode.JSON.readTree(event.get(1).substring("data: ".length()));
    if (!event.get(0).equals("id: " + change.get("token").asString())) {
      throw new AssertionError("the event id differs from the token: " + event);
    }
    return change;
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
