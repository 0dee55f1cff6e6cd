package dev.quoin.kv.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.swagger.v3.parser.OpenAPIV3Parser;
import io.swagger.v3.parser.core.models.ParseOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Checks the OpenAPI document against the routes of the server. */
final class OpenApiTest {
  private final JsonNode document =
      WebNode.JSON.readTree(OpsEndpoints.description().body().toByteArray());

  private JsonNode resolve(JsonNode node) {
    return node.has("$ref") ? document.at(node.get("$ref").asString().substring(1)) : node;
  }

  /** Returns the names of an operation's query parameters. */
  private Set<String> parameters(JsonNode operation) {
    Set<String> names = new TreeSet<>();
    for (JsonNode each : operation.path("parameters")) {
      JsonNode parameter = resolve(each);
      if (parameter.get("in").asString().equals("query")) {
        names.add(parameter.get("name").asString());
      }
    }
    return names;
  }

  @Test
  void swaggerParsesTheOpenApiDocumentWithoutWarnings() {
    var parsed =
        new OpenAPIV3Parser().readContents(document.toString(), List.of(), new ParseOptions());
    assertThat(parsed.getMessages()).isEmpty();
    assertThat(parsed.getOpenAPI().getPaths()).hasSize(document.get("paths").size());
  }

  @Test
  void openApiDocumentListsExactlyTheRoutesAndTheirParameters() {
    Map<String, Set<String>> described = new TreeMap<>();
    for (var path : document.get("paths").properties()) {
      for (var operation : path.getValue().properties()) {
        if (!operation.getKey().equals("parameters")) {
          described.put(operation.getKey() + " " + path.getKey(), parameters(operation.getValue()));
        }
      }
    }
    Map<String, Set<String>> routes = new TreeMap<>();
    for (Route route : new Routes(HttpServerTransport.NO_NODE).all()) {
      routes.put(
          route.method().name().toLowerCase(Locale.ROOT) + " " + route.path(),
          new TreeSet<>(route.parameters()));
    }
    assertThat(described).isEqualTo(routes);
  }

  @Test
  void everyOpenApiReferenceResolves() {
    List<String> unresolved = new ArrayList<>();
    for (JsonNode reference : document.findValues("$ref")) {
      if (document.at(reference.asString().substring(1)).isMissingNode()) {
        unresolved.add(reference.asString());
      }
    }
    assertThat(unresolved).isEmpty();
    assertThat(document.get("openapi").asString()).startsWith("3.1.");
  }
}
