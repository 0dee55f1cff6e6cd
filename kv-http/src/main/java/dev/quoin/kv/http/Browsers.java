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
 * Keeps pages from elsewhere, which somebody has open in his browser, from using that he reaches
 * this node. A page that the node itself has served may ask it anything.
 *
 * <p>A browser tells of each write, and of what a page reads from elsewhere, where the page is from
 * (Origin). That is compared with the host it asks; but its owner can have a name of his own lead
 * here, so that both are the same (DNS rebinding). Names that are not known to be ours are thus
 * refused to browsers, and to everybody on this machine itself.
 *
 * @param isSameMachine whether the connection comes from this machine
 * @param endpoint the host at which the node listens
 * @param hosts further names of it
 */
record Browsers(boolean isSameMachine, String endpoint, Set<String> hosts) {
  private static final Set<String> FOREIGN_SITES = Set.of("cross-site", "same-site");

  static Browsers at(@Nullable SocketAddress local, String endpoint, Set<String> hosts) {
    boolean isSameMachine =
        local instanceof InetSocketAddress address && address.getAddress().isLoopbackAddress();
    return new Browsers(isSameMachine, endpoint, hosts);
  }

  /** Refuses what a page from elsewhere may have asked for, and what says not whom it asks. */
  void check(HttpRequest head) {
    int named = head.headers().getAll(HttpHeaderNames.HOST).size();
    if (named > 1 || (named == 0 && !head.protocolVersion().equals(HttpVersion.HTTP_1_0))) {
      throw Refusal.badRequest("header Host: " + named + " of them (expected: one)");
    }
    String host = head.headers().get(HttpHeaderNames.HOST, "").toLowerCase(Locale.ROOT);
    String origin = head.headers().get(HttpHeaderNames.ORIGIN);
    if ((isSameMachine || isOfBrowser(head)) && !host.isEmpty() && !isOurs(host)) {
      throw refused("host", host, "an address, localhost, or a name of the setting 'hosts'");
    }
    if (origin != null) {
      String from = origin.substring(origin.indexOf("//") + 1).toLowerCase(Locale.ROOT);
      if (!from.equals("/" + host)) {
        throw refused("origin", origin, "a page of this node");
      }
    }
    boolean isRead = HttpMethod.GET.equals(head.method()) || HttpMethod.HEAD.equals(head.method());
    String site = head.headers().get("Sec-Fetch-Site", "");
    if (!isRead && FOREIGN_SITES.contains(site)) {
      throw refused("Sec-Fetch-Site", site, "a page of this node");
    }
  }

  /**
   * Returns whether a request may come from a browser. A page can change Accept-Language but not
   * remove it, and cannot set Sec-Fetch headers at all. Browsers send Sec-Fetch-Mode only together
   * with Sec-Fetch-Site, so the former alone identifies another client, such as Node's fetch.
   */
  private static boolean isOfBrowser(HttpRequest head) {
    HttpHeaders headers = head.headers();
    return headers.contains(HttpHeaderNames.ORIGIN)
        || headers.contains("Sec-Fetch-Site")
        || (headers.contains(HttpHeaderNames.ACCEPT_LANGUAGE)
            && !headers.contains("Sec-Fetch-Mode"));
  }

  private boolean isOurs(String hostAndPort) {
    String host = hostAndPort.replaceFirst(":[0-9]*$", "");
    return host.equals("localhost")
        || host.equals(endpoint)
        || hosts.contains(host)
        || NetUtil.isValidIpV4Address(host)
        || (host.startsWith("[") && host.endsWith("]") && NetUtil.isValidIpV6Address(host));
  }

  private static Refusal refused(String what, String found, String expected) {
    return new Refusal(
        HttpResponseStatus.FORBIDDEN,
        ErrorCode.FORBIDDEN,
        what + ": " + Target.shown(found) + " (expected: " + expected + ")");
  }
}
