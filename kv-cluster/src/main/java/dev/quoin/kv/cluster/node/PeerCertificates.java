package dev.quoin.kv.cluster.node;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.membership.NodeAddresses;
import dev.quoin.kv.spi.transport.Endpoint;
import dev.quoin.kv.spi.transport.PeerHandler;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Accepts a link only if its certificate names the host of the node that it claims to come from.
 * Outgoing links demand the same, so a working cluster has such certificates. A node that is about
 * to join has no known host yet, and needs a server's certificate for some host.
 *
 * @param founders the configured addresses, which count as well as the catalog's
 * @param currentFounders reads the configuration again, so that a founder can move without a
 *     restart of the others
 * @param responds whether a node responds at its known address
 */
record PeerCertificates(
    PeerHandler next,
    Map<String, Endpoint> founders,
    Supplier<Map<String, Endpoint>> currentFounders,
    Supplier<CatalogState> catalog,
    Predicate<String> responds)
    implements PeerHandler {
  /** The extended key usages serverAuth and anyExtendedKeyUsage. */
  private static final Set<String> SERVER_USAGES = Set.of("1.3.6.1.5.5.7.3.1", "2.5.29.37.0");

  private static final int DNS_NAME = 2;
  private static final int IP_ADDRESS = 7;
  private static final Pattern ADDRESS = Pattern.compile("\\d+(\\.\\d+){3}|.*:.*");
  private static final Pattern COMMON_NAME = Pattern.compile("(?:^|(?<!\\\\)[,+])CN=([^,+]+)");

  @Override
  public void received(String node, long group, Bytes payload) {
    next.received(node, group, payload);
  }

  @Override
  public void authenticate(String node, X509Certificate certificate) {
    try {
      List<String> usages = certificate.getExtendedKeyUsage();
      if (usages != null && Collections.disjoint(usages, SERVER_USAGES)) {
        throw rejection(node, "it is a client's certificate, which does not allow serverAuth");
      }
      Set<String> hosts = hostsOf(node);
      for (String host : hosts) {
        if (names(certificate, host)) {
          return;
        }
      }
      if (!hosts.isEmpty()) {
        Endpoint moved = currentFounders.get().get(node);
        if (moved != null && names(certificate, moved.host())) {
          return;
        }
        throw rejection(
            node,
            "it must name the node's last known host, %s; if a founder has moved, update quoin.cluster.founders in every node's file"
                .formatted(String.join(" or ", hosts)));
      }
      if (!namesAnyHost(certificate)) {
        throw rejection(node, "it has no host among its subject alternative names");
      }
    } catch (CertificateParsingException | UnknownHostException e) {
      throw rejection(node, e.toString());
    }
  }

  private Set<String> hostsOf(String node) {
    CatalogState.Node known = catalog.get().nodes().get(node);
    // Only a founder's new address is in the configuration. Another node must register its own.
    boolean mayHaveMoved = !founders.containsKey(node) && !responds.test(node);
    if (mayHaveMoved || (known != null && known.state() == CatalogState.NodeState.REMOVED)) {
      return Set.of();
    }
    return Stream.of(
            founders.get(node), known == null ? null : known.endpoints().get(NodeAddresses.PEER))
        .filter(Objects::nonNull)
        .map(Endpoint::host)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** A common name alone may be a user's, so it counts only if it matches a founder's host. */
  private boolean namesAnyHost(X509Certificate certificate)
      throws CertificateParsingException, UnknownHostException {
    for (Endpoint founder : founders.values()) {
      if (names(certificate, founder.host())) {
        return true;
      }
    }
    return !alternatives(certificate, DNS_NAME).isEmpty()
        || !alternatives(certificate, IP_ADDRESS).isEmpty();
  }

  /** Follows RFC 2818, section 3.1, as the JDK does. It has no public API for this check. */
  private static boolean names(X509Certificate certificate, String host)
      throws CertificateParsingException, UnknownHostException {
    if (ADDRESS.matcher(host).matches()) {
      for (String address : alternatives(certificate, IP_ADDRESS)) {
        // Both are literals, so nothing is resolved.
        if (Arrays.equals(InetAddress.getAllByName(address), InetAddress.getAllByName(host))) {
          return true;
        }
      }
      return false;
    }
    List<String> names = alternatives(certificate, DNS_NAME);
    Matcher common = COMMON_NAME.matcher(certificate.getSubjectX500Principal().getName());
    return names.isEmpty()
        ? common.find() && matches(common.group(1), host)
        : names.stream().anyMatch(name -> matches(name, host));
  }

  private static boolean matches(String name, String host) {
    String pattern =
        Stream.of(name.split("\\*", -1)).map(Pattern::quote).collect(Collectors.joining("[^.]*"));
    return host.matches("(?i)" + pattern + "\\.?");
  }

  private static List<String> alternatives(X509Certificate certificate, int type)
      throws CertificateParsingException {
    Collection<List<?>> all = certificate.getSubjectAlternativeNames();
    return all == null
        ? List.of()
        : all.stream()
            .filter(name -> name.get(0).equals(type))
            .map(name -> String.valueOf(name.get(1)))
            .toList();
  }

  private static KvException rejection(String node, String reason) {
    return KvException.notApplied(
        ErrorCode.UNSUPPORTED,
        "the certificate is not accepted for node %s: %s".formatted(node, reason));
  }
}
