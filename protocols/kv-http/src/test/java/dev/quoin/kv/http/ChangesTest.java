package dev.quoin.kv.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.spi.runtime.Platform;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Watches a real node through server-sent events. */
final class ChangesTest {
  private static final String USERS = "/v1/keyspaces/users";

  @TempDir Path directory;

  @Test
  void eventStreamDeliversEachChangeAndResumesFromItsToken() throws Exception {
    try (WebNode node = WebNode.start(directory, "");
        EventReader reader =
            new EventReader(node.port(), USERS + "/changes?prefix=user:&previous=true")) {
      assertThat(reader.head().get(0)).isEqualTo("HTTP/1.1 200 OK");
      assertThat(reader.head()).contains("Content-Type: text/event-stream");
      assertThat(reader.block()).hasSize(2).first().isEqualTo(":");

      String version =
          node.send("PUT", USERS + "/entries/user:1", "Alice").headers().firstValue("ETag").get();
      node.send("PUT", USERS + "/entries/other", "x");
      node.send("PUT", USERS + "/entries/user:1", "\u00ff");
      node.send("DELETE", USERS + "/entries/user:1", "");
      JsonNode first = reader.change();
      assertThat(first.get("key").asString()).isEqualTo("user:1");
      assertThat(first.get("value").asString()).isEqualTo("Alice");
      assertThat(first.has("previous")).isFalse();
      assertThat('"' + first.get("version").asString() + '"').isEqualTo(version);
      assertThat(Instant.parse(first.get("time").asString()))
          .isBefore(Instant.now().plusSeconds(1));
      JsonNode second = reader.change();
      assertThat(second.at("/value/base64").asString()).isEqualTo("/w==");
      assertThat(second.get("previous").asString()).isEqualTo("Alice");
      JsonNode third = reader.change();
      assertThat(third.get("value").isNull()).isTrue();

      String old = USERS + "/changes?previous=true&token=" + first.get("token").asString();
      try (EventReader again = new EventReader(node.port(), old)) {
        assertThat(again.change().get("key").asString()).isEqualTo("other");
        assertThat(again.change()).isEqualTo(second);
      }
      String last = "Last-Event-ID: " + second.get("token").asString();
      try (EventReader again = new EventReader(node.port(), old, last)) {
        assertThat(again.change()).isEqualTo(third);
      }
    }
  }

  @Test
  void invalidWatchRequestFailsWithAnHttpErrorStatus() throws Exception {
    String token;
    try (WebNode node = WebNode.start(directory, "")) {
      node.send("PUT", USERS + "/entries/a", "1");
      try (EventReader reader = new EventReader(node.port(), USERS + "/changes")) {
        token = reader.block().get(1).substring("id: ".length());
      }
      assertThat(node.get("/v1/keyspaces/others/changes?token=" + token).statusCode())
          .isEqualTo(404);
      assertThat(node.get(USERS + "/changes?token=Zm9v").statusCode()).isEqualTo(400);
      assertThat(node.get(USERS + "/changes?token=*").statusCode()).isEqualTo(400);
      assertThat(node.get(USERS + "/changes?limit=1").statusCode()).isEqualTo(400);
      assertThat(node.get("/v1/keyspaces/-/changes").statusCode()).isEqualTo(400);
      assertThat(node.send("HEAD", USERS + "/changes", "").headers().firstValue("Content-Type"))
          .contains("text/event-stream");
    }
    try (WebNode node = WebNode.start(directory, "")) {
      var gone = node.get(USERS + "/changes?token=" + token);
      assertThat(gone.statusCode()).isEqualTo(410);
      assertThat(WebNode.json(gone).get("code").asString()).isEqualTo("HISTORY_GONE");
    }
  }

  @Test
  @Tag("integration")
  void droppingTheKeyspaceEndsTheStreamWithAnErrorEvent() throws Exception {
    try (WebNode node = WebNode.start(directory, "");
        EventReader reader = new EventReader(node.port(), USERS + "/changes")) {
      reader.block();
      node.send("PUT", USERS + "/entries/a", "1");
      reader.change();
      node.send("DELETE", USERS, "");
      var last = reader.block();
      while (!last.get(0).startsWith("event")) {
        last = reader.block();
      }
      assertThat(last).hasSize(2).first().isEqualTo("event: error");
      assertThat(last.get(1)).startsWith("data: {").contains("\"code\":\"NOT_FOUND\"");
      assertThat(reader.block()).isEmpty();
    }
  }

  @Test
  void nodeShutdownClosesTheEventStream() throws Exception {
    WebNode node = WebNode.start(directory, "");
    try (EventReader reader = new EventReader(node.port(), USERS + "/changes")) {
      reader.block();
      CompletableFuture<Void> stopped =
          CompletableFuture.runAsync(node::close, Platform.system().scheduler()::execute);
      assertThat(reader.block()).isEmpty();
      stopped.get(30, TimeUnit.SECONDS);
    }
  }
}
