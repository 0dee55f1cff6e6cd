package dev.quoin.kv.server;

import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.status.Facts;
import dev.quoin.kv.spi.runtime.Clock;
import dev.quoin.kv.spi.tls.LoadedCertificate;
import dev.quoin.kv.spi.tls.Tls;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** Reports the validity of all certificates that a node currently uses. Thread-safe. */
final class NodeCertificates {
  /** A certificate must outlast a restart by this much for the node to be sure to reconnect. */
  private static final Duration RESTART_TIME = Duration.ofMinutes(10);

  /**
   * A certificate and the setting that names its file. Reports show the setting, because their
   * readers need not be allowed to know the node's paths.
   */
  record Used(String setting, LoadedCertificate loaded) {}

  private record Source(String block, String caSetting, Tls tls) {
    Used used(LoadedCertificate loaded) {
      return new Used(block + "." + (loaded.isAuthority() ? caSetting : "certificate"), loaded);
    }
  }

  private final String node;
  private final Clock clock;
  private final List<Source> sources = new CopyOnWriteArrayList<>();

  /** The peer files and the host that they must name; null on a standalone node. */
  private volatile @Nullable PeerCheck peerCheck;

  NodeCertificates(String node, Clock clock) {
    this.node = node;
    this.clock = clock;
  }

  /** Adds the files of a block of settings, unless it has no TLS. */
  void add(String block, String caSetting, @Nullable Tls tls) {
    if (tls != null) {
      sources.add(new Source(block, caSetting, tls));
    }
  }

  /** Adds the files with which a cluster node connects to its peers, unless it has no TLS. */
  void addPeer(String block, @Nullable Tls tls, String host) {
    add(block, "ca", tls);
    peerCheck = tls == null ? null : new PeerCheck(tls, host);
  }

  List<Used> all() {
    return sources.stream()
        .flatMap(source -> source.tls().certificates().stream().map(source::used))
        .toList();
  }

  /** Returns the earliest expiry and the warnings, for the {@code Describe} response. */
  Map<String, String> facts() {
    Map<String, String> facts = new LinkedHashMap<>();
    List<Used> all = all();
    all.stream()
        .map(used -> used.loaded().validUntil())
        .min(Comparator.naturalOrder())
        .ifPresent(end -> facts.put(Facts.CERTIFICATES_VALID_UNTIL, end.toString()));
    Instant now = Instant.ofEpochMilli(clock.wallMillis());
    for (Used used : all) {
      LoadedCertificate loaded = used.loaded();
      if (loaded.needsRenewalAt(now) || !loaded.isValidAt(now)) {
        boolean survivesRestart = loaded.isValidAt(now) && loaded.isValidAt(now.plus(RESTART_TIME));
        warn(facts, loaded.isInLocalChain() && !survivesRestart, describe(used, now));
      }
    }
    for (Source source : sources) {
      if (source.tls().hasInvalidFiles()) {
        warn(
            facts,
            true,
            "node %s cannot reload the certificates of %s, and would not start with them; see its log"
                .formatted(node, source.block()));
      }
    }
    PeerCheck peer = peerCheck;
    boolean isExplained =
        facts.keySet().stream().anyMatch(name -> name.startsWith(Facts.UNUSABLE_CERTIFICATE));
    if (peer != null && !isExplained && peer.fails()) {
      warn(
          facts,
          true,
          "other nodes would reject the peer certificate of node %s; run \"kv server --check\" on it for the cause"
              .formatted(node));
    }
    return facts;
  }

  private static void warn(Map<String, String> facts, boolean preventsRestart, String warning) {
    String prefix = preventsRestart ? Facts.UNUSABLE_CERTIFICATE : Facts.CERTIFICATE;
    facts.put(prefix + facts.size(), warning);
  }

  private String describe(Used used, Instant now) {
    LoadedCertificate loaded = used.loaded();
    String state =
        now.isBefore(loaded.validFrom())
            ? "is not valid before " + loaded.validFrom()
            : (loaded.isValidAt(now) ? "expires at " : "expired at ") + loaded.validUntil();
    return "certificate \"%s\" of node %s %s; %s it in the file of %s"
        .formatted(
            loaded.subject(),
            node,
            state,
            loaded.isInLocalChain() ? "replace" : "replace or remove",
            used.setting());
  }

  /** Repeats the handshake only for new certificates, because it takes milliseconds. */
  private static final class PeerCheck {
    private final Tls tls;
    private final String host;
    private List<LoadedCertificate> accepted = List.of();

    PeerCheck(Tls tls, String host) {
      this.tls = tls;
      this.host = host;
    }

    synchronized boolean fails() {
      List<LoadedCertificate> current = tls.certificates();
      try {
        if (!current.equals(accepted)) {
          tls.checkAsPeer(host);
          accepted = current;
        }
        return false;
      } catch (KvException rejected) {
        return true; // The message has paths, which not every reader of the facts may see.
      }
    }
  }
}
