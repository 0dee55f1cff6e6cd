package dev.quoin.kv.member;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.server.config.NodeSettings;
import dev.quoin.kv.spi.transport.Endpoint;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Translates a member's options into the configuration of its node. */
final class MemberSettings {
  /** The listener at the member's address. */
  static final String LISTENER = "main";

  private static final String ROOT = "quoin.";
  private static final String NAME = "quoin.node.name";
  private static final String DATA = "quoin.store.data";
  private static final String FOUNDERS = "quoin.cluster.founders";
  private static final String PEER = "quoin.cluster.peer";
  private static final String MAIN = "quoin.listeners." + LISTENER;

  /** Slower than a server's, because the application's pauses would start elections. */
  private static final String HEARTBEAT = "250 ms";

  /** The node's settings that a member derives, and what it derives them from. */
  private static final Map<String, String> DERIVED =
      Map.ofEntries(
          Map.entry(NAME, "the member's name"),
          Map.entry(DATA, "the member's directory"),
          Map.entry(FOUNDERS, "the member list"),
          Map.entry(PEER + ".endpoint", "the member's address"),
          Map.entry(MAIN + ".endpoint", "the member's address"));

  private final Map<String, String> tls = new HashMap<>();
  private final Map<String, String> given = new HashMap<>();

  void put(String path, String value) {
    String full = path.startsWith(ROOT) ? path : ROOT + path;
    DERIVED.forEach((derived, source) -> {
      if (full.equals(derived) || full.startsWith(derived + ".")) {
        throw KvException.notApplied(
            ErrorCode.INVALID_ARGUMENT,
            "%s cannot be set, because it follows from %s".formatted(full, source));
      }
    });
    given.put(full, value);
  }

  void tls(Path certificate, Path key, Path ca) {
    for (String port : List.of(MAIN, PEER)) {
      tls.put(port + ".tls.certificate", certificate.toString());
      tls.put(port + ".tls.key", key.toString());
    }
    tls.put(PEER + ".tls.ca", ca.toString());
  }

  NodeSettings of(
      MemberAddress self, Path directory, List<MemberAddress> members, @Nullable String bindHost) {
    Map<String, String> all = new HashMap<>(tls);
    all.put("quoin.cluster.heartbeat", HEARTBEAT);
    all.putAll(given);
    all.put(NAME, self.name());
    all.put(DATA, directory.toString());
    members.forEach(each -> all.put(FOUNDERS + ".\"" + each.name() + "\"", each.peer().toString()));
    String host = bindHost == null ? self.client().host() : bindHost;
    all.put(MAIN + ".endpoint", new Endpoint(host, self.client().port()).toString());
    all.put(PEER + ".endpoint", new Endpoint(host, self.peer().port()).toString());
    // The QUOIN_ variables are the application's. A backup target may need the others.
    Map<String, String> environment = new HashMap<>(System.getenv());
    environment.keySet().removeIf(variable -> variable.startsWith("QUOIN_"));
    return NodeSettings.of(all, "the member's settings", environment);
  }

  /** Returns a node's message without the settings that the user of a member cannot set. */
  static String inMemberTerms(KvException failure) {
    String message = String.valueOf(failure.getMessage());
    for (Map.Entry<String, String> derived : DERIVED.entrySet()) {
      message = message.replace(derived.getKey(), derived.getValue());
    }
    return message;
  }
}
