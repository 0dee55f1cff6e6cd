package dev.quoin.kv.server;

import static dev.quoin.kv.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Scan;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.RequestType;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.routing.ReadToken;
import dev.quoin.kv.spi.transport.Identity;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends every type of request as users with few rights. After each, the catalog and the entries may
 * differ only within those rights, and the audit log must agree with the difference.
 */
@Tag("extended")
final class SideEffectsTest {
  private static final Map<String, String> ROLES =
      Map.of(
          "reader", "read:*", "tenant", "read,write:shop/eu- read,write:fresh/eu- read:absent/eu-");

  /** All that the tenant may change, as keys of {@link #state}. */
  private static final String TENANTS_PART = "(shop|fresh)/eu-.*|keyspace fresh";

  private static final List<SampleRequests> EXISTING =
      List.of(
          new SampleRequests("shop", utf8("eu-1")),
          new SampleRequests("shop", utf8("us-1")),
          new SampleRequests(Identity.ACCOUNTS, utf8("eu-1")));
  private static final List<SampleRequests> MISSING =
      List.of(
          new SampleRequests("fresh", utf8("eu-1")),
          new SampleRequests("absent", utf8("eu-1")),
          new SampleRequests("shop", utf8("eu-" + "too-long".repeat(100))));
  private static final long SESSION = 7;

  private enum Delivery {
    PLAIN,
    RESENT,
    EXPIRED,
    ROUTED_TO_FIRST,
    ROUTED_TO_SECOND
  }

  private final Set<String> seen = new TreeSet<>();
  private SecuredNodes nodes;
  private Map<String, Object> before;
  private long sequence;

  @BeforeEach
  void prepare(@TempDir Path directory) {
    nodes = new SecuredNodes(directory);
  }

  @AfterEach
  void stop() {
    nodes.close();
  }

  @Test
  void requestsToAStandaloneNodeChangeOnlyWhatTheirRightsCover() throws Exception {
    nodes.startStandalone();
    sendAll(EnumSet.range(Delivery.PLAIN, Delivery.EXPIRED));
  }

  @Test
  @Tag("integration")
  void requestsToAClusterChangeOnlyWhatTheirRightsCover() throws Exception {
    nodes.startCluster();
    sendAll(EnumSet.allOf(Delivery.class));
    assertThat(seen).contains("Moved");
  }

  private void sendAll(Set<Delivery> deliveries) throws Exception {
    nodes.grant(ROLES);
    nodes.asAdmin(new Request.OpenSession(SESSION));
    reset();
    for (RequestType type : RequestType.values()) {
      for (String user : List.of("guest", "reader", "tenant")) {
        Bytes snapshot =
            nodes.call(user, SampleRequests.OWN.openSnapshot())
                    instanceof Response.SnapshotOpened opened
                ? opened.snapshot()
                : Bytes.EMPTY;
        List<Request> samples =
            Stream.concat(EXISTING.stream(), MISSING.stream())
                .flatMap(target -> target.of(type, snapshot).stream())
                .distinct()
                .toList();
        assertThat(samples).map(Request::type).containsOnly(type);
        for (Request request : samples) {
          for (Delivery delivery : deliveries) {
            check(user, request, delivery);
          }
        }
        nodes.call(user, new Request.CloseSnapshot(snapshot));
      }
    }
    assertThat(seen)
        .contains(
            "shop/eu-1",
            "keyspace fresh",
            "FORBIDDEN",
            "TOO_LARGE",
            "DEADLINE_EXCEEDED",
            "ConditionFailed");
  }

  private void reset() {
    nodes.call(SecuredNodes.ADMIN, new Request.DropKeyspace("fresh"));
    nodes.asAdmin(SampleRequests.OWN.put());
    EXISTING.forEach(target -> nodes.asAdmin(target.put()));
    before = state();
  }

  private void check(String user, Request request, Delivery delivery) throws Exception {
    nodes.drainAudit();
    Response response = send(user, request, delivery);
    List<Map<String, Object>> lines = nodes.drainAudit();
    if (delivery == Delivery.RESENT) {
      checkResend(user, request, lines);
    }
    Map<String, Object> after = state();
    Set<String> changed = new TreeSet<>(before.keySet());
    changed.addAll(after.keySet());
    changed.removeIf(name -> Objects.equals(before.get(name), after.get(name)));
    try {
      assertThat(changed).allMatch(name -> user.equals("tenant") && name.matches(TENANTS_PART));
      assertThat(lines).allMatch(line -> line.get("who").equals(user));
      checkLoggedWrites(lines, changed);
      checkLoggedFailures(lines, request, response);
    } catch (AssertionError e) {
      throw new AssertionError(
          "%s from %s, %s: %s changed %s and logged %s"
              .formatted(request, user, delivery, response, changed, lines),
          e);
    }
    seen.addAll(changed);
    if (!changed.isEmpty()) {
      reset();
    }
  }

  private Response send(String user, Request request, Delivery delivery) {
    sequence += 2;
    return deliver(user, request, delivery);
  }

  private Response deliver(String user, Request request, Delivery delivery) {
    int node = delivery == Delivery.ROUTED_TO_SECOND ? 1 : 0;
    RequestContext context =
        switch (delivery) {
          case PLAIN -> Nodes.context();
          case RESENT ->
              request.isWrite()
                  ? Nodes.context().withSession(SESSION, sequence, sequence - 1)
                  : Nodes.context();
          case EXPIRED -> RequestContext.until(System.nanoTime() - 1);
          // At most one of the two nodes leads the shard.
          case ROUTED_TO_FIRST, ROUTED_TO_SECOND ->
              Nodes.context()
                  .withRoute(
                      nodes.all.get(node).cluster().shardMap().epoch(), ReadToken.NOTHING.encode());
        };
    Response response = nodes.call(node, user, context, request);
    if (response instanceof Response.SnapshotOpened opened) {
      nodes.call(user, new Request.CloseSnapshot(opened.snapshot()));
    }
    return response;
  }

  /** A resend changes nothing, and its lines name the same calls as the first ones. */
  private void checkResend(String user, Request request, List<Map<String, Object>> first)
      throws Exception {
    Map<String, Object> once = state();
    deliver(user, request, Delivery.RESENT);
    List<Map<String, Object>> again = nodes.drainAudit();
    Stream.concat(first.stream(), again.stream()).forEach(line -> line.remove("time"));
    assertThat(again)
        .as("%s", request)
        .isEqualTo(first)
        .allMatch(line -> !isOk(line) || line.containsKey("call"));
    assertThat(state()).as("%s", request).isEqualTo(once);
  }

  private void checkLoggedWrites(List<Map<String, Object>> lines, Set<String> changed) {
    Set<String> entries = new TreeSet<>(before.keySet());
    entries.addAll(changed);
    entries.removeIf(name -> !name.contains("/"));
    for (String entry : entries) {
      assertThat(lines.stream().anyMatch(line -> isOk(line) && names(line, entry)))
          .as("a write of %s is logged", entry)
          .isEqualTo(changed.contains(entry));
    }
  }

  private static boolean isOk(Map<String, Object> line) {
    return line.get("end").equals("OK");
  }

  private static boolean names(Map<String, Object> line, String entry) {
    String key = entry.substring(entry.indexOf('/') + 1);
    return entry.equals(line.get("keyspace") + "/" + key)
        && (key.equals(line.get("key"))
            || (line.get("keys") instanceof List<?> keys && keys.contains(key))
            || (line.get("from") instanceof String from
                && key.compareTo(from) >= 0
                && key.compareTo((String) line.get("to")) < 0));
  }

  /**
   * Denials and failed writes are logged with the code that the client got, and nothing else is.
   */
  private void checkLoggedFailures(
      List<Map<String, Object>> lines, Request request, Response response) {
    List<Response> responses =
        response instanceof Response.Many many ? many.responses() : List.of(response);
    List<Request> requests =
        response instanceof Response.Many ? request.subrequests() : List.of(request);
    assertThat(responses).hasSameSizeAs(requests);
    Set<Object> expected = new HashSet<>();
    for (int i = 0; i < requests.size(); i++) {
      Response part = responses.get(i);
      seen.add(part.getClass().getSimpleName());
      // A write that was left out is audited when the client sends it again.
      if (part instanceof Response.Failed failed && !failed.equals(Request.WriteAll.LEFT_OUT)) {
        assertThat(failed.code()).isNotEqualTo(ErrorCode.INTERNAL);
        seen.add(failed.code().name());
        if (failed.code() == ErrorCode.FORBIDDEN || writes(requests.get(i))) {
          expected.add(failed.code().name());
        }
      } else if (part instanceof Response.ConditionFailed
          || (writes(request) && part.equals(new Response.Transacted(0, List.of())))) {
        expected.add("CONDITION_FAILED");
      }
    }
    assertThat(
            lines.stream()
                .filter(line -> !isOk(line))
                .map(line -> line.get("end"))
                .collect(Collectors.toSet()))
        .isEqualTo(expected);
  }

  private static boolean writes(Request request) {
    return request.type().scope() == RequestType.Scope.PARTS
        ? request.subrequests().stream().anyMatch(Request::isWrite)
        : request.isWrite() && !(request instanceof Request.OpenSession);
  }

  /** Returns each entry as {@code KEYSPACE/KEY}, each keyspace, and the rest of the catalog. */
  private Map<String, Object> state() {
    Map<String, Object> state = new HashMap<>();
    Collection<String> keyspaces;
    if (nodes.all.size() == 1) {
      keyspaces = ((Response.Names) nodes.asAdmin(new Request.ListKeyspaces())).names();
      keyspaces.forEach(
          name -> state.put("keyspace " + name, nodes.asAdmin(new Request.GetCapacity(name))));
    } else {
      CatalogState catalog =
          nodes.all.stream()
              .map(node -> node.cluster().catalog())
              .max(Comparator.comparingLong(CatalogState::epoch))
              .orElseThrow();
      keyspaces = catalog.keyspaces().keySet();
      catalog.keyspaces().forEach((name, route) -> state.put("keyspace " + name, route));
      catalog
          .nodes()
          .forEach((name, node) -> state.put("node " + name, List.of(node.state(), node.traits())));
      state.put(
          "catalog",
          List.of(
              catalog.featureLevel(),
              catalog.pools(),
              catalog.groups(),
              catalog.pinned(),
              catalog.quotas(),
              catalog.capacities()));
    }
    for (String name : keyspaces) {
      Response.Page page = (Response.Page) nodes.asAdmin(new Request.Scan(name, Scan.all(), 1));
      page.entries().forEach(entry -> state.put(name + "/" + entry.key().toUtf8(), entry));
    }
    return state;
  }
}
