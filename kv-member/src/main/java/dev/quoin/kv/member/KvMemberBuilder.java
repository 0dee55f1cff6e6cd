package dev.quoin.kv.member;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.client.KvClientBuilder;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.server.NodeBuilder;
import dev.quoin.kv.server.NodeParts;
import dev.quoin.kv.server.config.ListenerConfig;
import dev.quoin.kv.server.config.NodeConfig;
import dev.quoin.kv.server.config.SecurityConfig;
import dev.quoin.kv.spi.internal.HeapShare;
import dev.quoin.kv.spi.message.Arguments;
import dev.quoin.kv.spi.runtime.Closers;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.spi.runtime.ProcessMemory;
import dev.quoin.kv.spi.tls.Tls;
import dev.quoin.kv.spi.tls.TlsFiles;
import dev.quoin.kv.spi.transport.ClientTransport;
import dev.quoin.kv.transport.netty.NettyOptions;
import dev.quoin.kv.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link KvMember}. The name, the directory and the members are required. A method throws
 * a {@link KvException} with the code {@code INVALID_ARGUMENT} if its argument is invalid. A
 * builder is not thread-safe.
 */
public final class KvMemberBuilder {
  private static final long MIN_MEMORY_BYTES = 32L << 20;

  @Nullable NodeParts parts;
  @Nullable ClientTransport clientTransport;
  private final MemberSettings settings = new MemberSettings();
  private @Nullable String name;
  private @Nullable Path directory;
  private List<MemberAddress> members = List.of();
  private @Nullable String bindHost;
  private long memoryBytes;
  private final List<MemberListener> listeners = new ArrayList<>();
  private Consumer<NodeBuilder> nodeOptions = node -> {};
  private Consumer<KvClientBuilder> clientOptions = client -> {};

  KvMemberBuilder() {}

  /** Sets which of the {@link #members} this one is. It must never change for a directory. */
  public KvMemberBuilder name(String memberName) {
    Arguments.checkName("member name", memberName);
    name = memberName;
    return this;
  }

  /** Sets the directory of this member's data, which must survive a restart. */
  public KvMemberBuilder directory(Path data) {
    if (data.toString().isBlank()) {
      throw invalid("the member's directory is an empty path");
    }
    directory = data;
    return this;
  }

  /**
   * Sets all members, including this one. Every member needs the same list, in any order.
   *
   * @param entries each of the form {@code name=host:port}, or a comma-separated list of those.
   *     Clients connect to that port, and the other members to the port that is 100 higher. {@code
   *     name=host:port/peer-port} chooses another
   */
  public KvMemberBuilder members(String... entries) {
    members = MemberAddress.parseAll(String.join(",", entries));
    return this;
  }

  /**
   * Sets the address on which this member listens, such as {@code 0.0.0.0} in a container. The
   * default is its host in the member list.
   */
  public KvMemberBuilder bind(String host) {
    if (host.isBlank()) {
      throw invalid("the address to bind is empty (expected: a host, such as 0.0.0.0)");
    }
    bindHost = host.strip();
    return this;
  }

  /**
   * Sets the part of the heap from which the node derives its limits for indexes, change history,
   * in-flight requests and buffers. The default is the limit of {@link
   * dev.quoin.kv.spi.runtime.ProcessMemory}, normally half of the heap. The member changes no limit
   * of the process.
   *
   * <p>Indexes get 80% of the budget beyond 32 MiB, and at least a quarter of it. They also count
   * against the budget of the process. The change history gets up to 1/16. In-flight requests get
   * 1/8, from one {@code max-frame} up to 128 MiB. The buffers of each listener get a quarter, and
   * at least twice {@code max-frame}. These maximums are rarely reached together.
   *
   * @param bytes from 32 MiB to the maximum heap size
   */
  public KvMemberBuilder memoryBytes(long bytes) {
    long heapBytes = Runtime.getRuntime().maxMemory();
    if (bytes < MIN_MEMORY_BYTES || bytes > heapBytes) {
      throw invalid(
          "the member's memory: %s bytes (expected: from %s MiB to the maximum heap size, %s MiB)"
              .formatted(bytes, MIN_MEMORY_BYTES >> 20, heapBytes >> 20));
    }
    memoryBytes = bytes;
    return this;
  }

  /**
   * Enables TLS on both ports and in the member's client. The PEM files are reloaded when they
   * change.
   *
   * @param certificate this member's certificate, valid for its host in the member list
   * @param key the certificate's private key
   * @param ca the CA that issues the certificates of all members
   */
  public KvMemberBuilder tls(Path certificate, Path key, Path ca) {
    settings.tls(certificate, key, ca);
    return this;
  }

  /**
   * Sets any other setting of the node, which {@link #start} validates. Unlike a server, a member
   * ignores {@code QUOIN_*} environment variables.
   *
   * @param path the name in a node's configuration file, such as {@code quoin.backup.to}. The
   *     prefix {@code quoin.} is optional
   */
  public KvMemberBuilder setting(String path, String value) {
    settings.put(path, Objects.requireNonNull(value, "value"));
    return this;
  }

  /**
   * Chooses the node's engine, log, consensus, transports, platform and listeners, as in {@code
   * node(it -> it.engine(new RocksEngineFactory()))}. The member supplies the node's settings; use
   * {@link #setting} for those.
   */
  public KvMemberBuilder node(Consumer<NodeBuilder> options) {
    nodeOptions = nodeOptions.andThen(options);
    return this;
  }

  /**
   * Sets the node's engine, log, transports, platform and listeners. The default is {@link
   * NodeParts#discovered()}, with the mmap engine and the Netty transport.
   */
  public KvMemberBuilder parts(NodeParts nodeParts) {
    parts = Objects.requireNonNull(nodeParts, "parts");
    return this;
  }

  /**
   * Sets the transport of the member's client, which the member closes. It is required unless the
   * node listens with Netty, and needs its own TLS options. A failed {@link #start} leaves it open.
   */
  public KvMemberBuilder clientTransport(ClientTransport transport) {
    clientTransport = Objects.requireNonNull(transport, "transport");
    return this;
  }

  /**
   * Adds options of the member's client, such as its timeout. The client already has its transport
   * and endpoints, and the credentials of {@code quoin.security.administrator} if those are set.
   */
  public KvMemberBuilder client(Consumer<KvClientBuilder> options) {
    clientOptions = clientOptions.andThen(options);
    return this;
  }

  /** Adds a listener for the member's state. */
  public KvMemberBuilder listener(MemberListener listener) {
    listeners.add(Objects.requireNonNull(listener, "listener"));
    return this;
  }

  /**
   * Opens the directory and starts listening. Does not wait for the other members. If a step fails,
   * everything opened so far is closed.
   *
   * <p>The start fails if the name is not in the list, or the list repeats a name or an address; if
   * the directory belongs to another member or to an embedded store; if the list omits a founder of
   * the directory's cluster that is not drained; or if at least half of the listed members do not
   * belong to that cluster.
   *
   * @throws KvException as for {@link Node#start(NodeConfig, NodeParts)}
   */
  public KvMember start() {
    return start(
        parts == null ? Node.builder() : Node.builder().parts(parts), () -> null, List.of());
  }

  /** {@code bound} supplies the client's transport if this builder has none, or returns null. */
  KvMember start(
      NodeBuilder nodes,
      Supplier<@Nullable ClientTransport> bound,
      List<MemberListener> boundListeners) {
    AtomicBoolean closed = new AtomicBoolean();
    Closers closers = new Closers();
    try {
      MemberAddress self = self();
      Path data = required(directory, "directory");
      long defaultBytes =
          Math.min(
              HeapShare.WHOLE.heapBytes(), Math.max(ProcessMemory.limitBytes(), MIN_MEMORY_BYTES));
      if (memoryBytes > 0 || defaultBytes >= MIN_MEMORY_BYTES) {
        nodes.memoryBytes(memoryBytes > 0 ? memoryBytes : defaultBytes);
      }
      nodeOptions.accept(nodes);
      if (nodes.hasSettings()) {
        throw invalid(
            "NodeBuilder.settings would have no effect in a member; use KvMemberBuilder.setting");
      }
      explained(self, data, () -> nodes.settings(settings.of(self, data, members, bindHost)));
      NodeSupervisor supervisor = new NodeSupervisor(() -> explained(self, data, nodes::start));
      MemberEvents events =
          new MemberEvents(Stream.concat(listeners.stream(), boundListeners.stream()).toList());
      closers.add(events::closed);
      closers.add(supervisor::close);
      closers.add(() -> closed.set(true));
      Node node = supervisor.node();
      DirectoryCheck.check(node, members);
      Platform platform = node.platform();
      ClientTransport given = clientTransport == null ? bound.get() : clientTransport;
      ListenerConfig listener = listener(node.config());
      ClientTransport transport = given == null ? netty(node.config(), listener, platform) : given;
      if (given == null) {
        closers.add(transport::close);
      }
      if (!transport.name().equals(listener.transport())) {
        throw invalid(
            "member %1$s listens with the transport %2$s, but its client would use %3$s; pass a client transport for %2$s to clientTransport(…), or install its Guice module"
                .formatted(self.name(), listener.transport(), transport.name()));
      }
      KvClientBuilder client = KvClient.builder().transport(transport).platform(platform);
      members.forEach(member -> client.endpoints(member.client().toString()));
      SecurityConfig security = node.config().security();
      if (security.enabled() && !security.password().isEmpty()) {
        client.credentials(security.administrator(), security.password());
      }
      clientOptions.accept(client);
      KvClient kv = client.afterClose(closers::close).build();
      if (given != null) {
        // Only now, because the next attempt after a failed start gets the same transport.
        closers.add(given::close);
      }
      boolean needsOwnTls = given != null && listener.tls() != null;
      KvMember member =
          new KvMember(supervisor, kv, closed::get, new ClientProbe(kv, platform, needsOwnTls));
      member.watch(events);
      return member;
    } catch (RuntimeException | Error e) {
      closers.closeAfter(e);
      throw e;
    }
  }

  private MemberAddress self() {
    String own = required(name, "name");
    if (members.isEmpty()) {
      throw invalid("the member list is not set");
    }
    return members.stream()
        .filter(member -> member.name().equals(own))
        .findFirst()
        .orElseThrow(() ->
            invalid(
                "the member's name, %s, is not in the member list %s"
                    .formatted(own, members.stream().map(MemberAddress::name).toList())));
  }

  private static <T> T explained(MemberAddress self, Path data, Supplier<T> step) {
    try {
      return step.get();
    } catch (KvException e) {
      throw new KvException(
          e.code(),
          e.outcome(),
          "member %s (%s, directory %s) cannot start: %s"
              .formatted(self.name(), self.client(), data, MemberSettings.inMemberTerms(e)),
          e);
    }
  }

  private static ListenerConfig listener(NodeConfig config) {
    return config.listeners().stream()
        .filter(each -> each.name().equals(MemberSettings.LISTENER))
        .findFirst()
        .orElseThrow();
  }

  private static ClientTransport netty(
      NodeConfig config, ListenerConfig listener, Platform platform) {
    return NettyTransport.client(
        NettyOptions.builder()
            .platform(platform)
            .clusterId(config.clusterId())
            .maxFrameBytes(listener.options().maxFrameBytes())
            .tls(clientTls(config, listener.tls(), platform))
            .build());
  }

  /** The client presents the member's certificate, and trusts the CA of the members. */
  private static @Nullable Tls clientTls(
      NodeConfig config, @Nullable TlsFiles own, Platform platform) {
    if (own == null) {
      return null;
    }
    TlsFiles peers = Objects.requireNonNull(config.cluster()).tls();
    Path ca = peers == null ? own.authority() : peers.authority();
    return Tls.open(new TlsFiles(own.certificate(), own.key(), ca), platform);
  }

  private static <T> T required(@Nullable T value, String what) {
    if (value == null) {
      throw invalid("the member's " + what + " is not set");
    }
    return value;
  }

  private static KvException invalid(String message) {
    return KvException.notApplied(ErrorCode.INVALID_ARGUMENT, message);
  }
}
