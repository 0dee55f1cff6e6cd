package dev.quoin.kv.http;

import dev.quoin.kv.ErrorCode;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Protects the node against requests that other websites make through a user's browser. Pages that
 * the node itself serves are not restricted.
 *
 * <p>Browsers send an Origin header with every write and every cross-origin read, and it must match
 * the Host header. With DNS rebinding, however, an attacker's own host name resolves to this node
 * and the two headers match. Unknown host names are therefore rejected for browsers and for all
 * loopback connections.
 *
 * @param isLoopback whether the connection arrived on a loopback address
 * @param endpoint the host that the node listens on
 * @param hosts additional allowed host names
 */
record OriginGuard(boolean isLoopback, String endpoint, Set<String> hosts) {
  private static final Set<String> FOREIGN_SITES = Set.of("cross-site", "same-site");

  static OriginGuard at(@Nullable SocketAddress local, String endpoint, Set<String> hosts) {
    boolean isLoopback =
        local instanceof InetSocketAddress address && address.getAddress().isLoopbackAddress();
    return new OriginGuard(isLoopback, endpoint, hosts);
  }

  /** Rejects a request that may come from another site or lacks a single Host header. */
  void check(HttpRequest head) {
    int named = head.headers().getAll(HttpHeaderNames.HOST).size();
    if (named > 1 || (named == 0 && !head.protocolVersion().equals(HttpVersion.HTTP_1_0))) {
      throw HttpException.badRequest(
          "the request must have exactly one Host header but has " + named);
    }
    String host = head.headers().get(HttpHeaderNames.HOST, "").toLowerCase(Locale.ROOT);
    String origin = head.headers().get(HttpHeaderNames.ORIGIN);
    if ((isLoopback || isFromBrowser(head)) && !host.isEmpty() && !isAllowedHost(host)) {
      throw refused("host", host, "an IP address, localhost or a name in the 'hosts' setting");
    }
    if (origin != null) {
      String from = origin.substring(origin.indexOf("//") + 1).toLowerCase(Locale.ROOT);
      if (!from.equals("/" + host)) {
        throw refused("origin", origin, "a page served by this node");
      }
    }
    boolean isRead = HttpMethod.GET.equals(head.method()) || HttpMethod.HEAD.equals(head.method());
    String site = head.headers().get("Sec-Fetch-Site", "");
    if (!isRead && FOREIGN_SITES.contains(site)) {
      throw refused("Sec-Fetch-Site", site, "a page served by this node");
    }
  }

  /**
   * Returns whether a request may come from a browser. A page can change Accept-Language but not
   * remove it, and cannot set Sec-Fetch headers at all. Browsers send Sec-Fetch-Mode only together
   * with Sec-Fetch-Site, so the former alone identifies another client, such as Node's fetch.
   */
  private static boolean isFromBrowser(HttpRequest head) {
    HttpHeaders headers = head.headers();
    return headers.contains(HttpHeaderNames.ORIGIN)
        || headers.contains("Sec-Fetch-Site")
        || (headers.contains(HttpHeaderNames.ACCEPT_LANGUAGE)
            && !headers.contains("Sec-Fetch-Mode"));
  }

  private boolean isAllowedHost(String hostAndPort) {
    String host = hostAndPort.replaceFirst(":[0-9]*$", "");
    return host.equals("localhost")
        || host.equals(endpoint)
        || hosts.contains(host)
        || NetUtil.isValidIpV4Address(host)
        || (host.startsWith("[") && host.endsWith("]") && NetUtil.isValidIpV6Address(host));
  }

  private static HttpException refused(String what, String found, String expected) {
    return new HttpException(
        HttpResponseStatus.FORBIDDEN,
        ErrorCode.FORBIDDEN,
        what + ": " + RequestTarget.shown(found) + " (expected: " + expected + ")");
  }
}
