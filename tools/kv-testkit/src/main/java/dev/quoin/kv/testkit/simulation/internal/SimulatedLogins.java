package dev.quoin.kv.testkit.simulation.internal;

import static dev.quoin.kv.Bytes.utf8;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Keyspace;
import dev.quoin.kv.KvException;
import dev.quoin.kv.server.access.ForwardingResponder;
import dev.quoin.kv.server.config.SecurityConfig;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.transport.Credentials;
import dev.quoin.kv.spi.transport.Identity;
import dev.quoin.kv.spi.transport.RequestHandler;
import dev.quoin.kv.spi.transport.Responder;
import dev.quoin.kv.testkit.simulation.SimulationOptions;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * Logs in for each request, as an HTTP client does, because the simulated transport carries no
 * credentials. A request may name its user as the principal. Each user's password is its name.
 */
public final class SimulatedLogins implements UnaryOperator<RequestHandler> {
  private static final String ADMIN = "admin";
  private static final String APPLICATION = "app";

  private final UnaryOperator<RequestHandler> door;
  private boolean hasApplicationUser;

  private SimulatedLogins(UnaryOperator<RequestHandler> door) {
    this.door = door;
  }

  /** Enables security for half of the seeds, or as {@code quoin.simulation.users} says. */
  public static SimulationOptions choose(SimulationOptions options, long seed) {
    String forced = System.getProperty("quoin.simulation.users");
    // The parity of all bits is independent of the remainders that choose the membership change.
    boolean isOn = forced == null ? Long.bitCount(seed) % 2 == 0 : Boolean.parseBoolean(forced);
    return isOn ? enable(options) : options;
  }

  /** Returns the options for one cluster with security. */
  public static SimulationOptions enable(SimulationOptions options) {
    return options.door(new SimulatedLogins(options.door()));
  }

  public static boolean isOn(SimulationOptions options) {
    return options.door() instanceof SimulatedLogins;
  }

  static SecurityConfig security(SimulationOptions options) {
    boolean isOn = isOn(options);
    return new SecurityConfig(
        isOn,
        ADMIN,
        isOn ? ADMIN : "",
        new SecurityConfig.Audit(null, false, 1, 1),
        new SecurityConfig.Tokens(null, "quoin", "quoin", "roles", null, Map.of(), List.of()));
  }

  /** Creates the user as whom clients access data, if a new cluster has security. */
  static void setUp(ClusterDriver cluster, SimulationOptions options) {
    if (!(options.door() instanceof SimulatedLogins logins)) {
      return;
    }
    cluster.world().trace().say("security is on");
    awaitUser(cluster, ADMIN);
    Keyspace accounts = cluster.client().keyspace(Identity.ACCOUNTS);
    accounts.put(utf8("role/data"), utf8("{\"grants\":[\"read,write:*\"]}"));
    accounts.put(key(APPLICATION), account(APPLICATION));
    awaitUser(cluster, APPLICATION);
    logins.hasApplicationUser = true;
  }

  /** Waits until a cluster that has started on existing disks accepts its clients. */
  static void awaitUsers(ClusterDriver cluster, SimulationOptions options) {
    if (isOn(options)) {
      awaitUser(cluster, APPLICATION);
    }
  }

  /** Waits until every running node accepts a user. */
  public static void awaitUser(ClusterDriver cluster, String user) {
    for (String name : cluster.nodes()) {
      SimulatedNode node = cluster.node(name);
      for (int i = 0; node.isRunning() && cluster.await(refusal(node, user)).isPresent(); i++) {
        if (i == 600) {
          throw new AssertionError(name + " does not accept the user " + user);
        }
        cluster.run(Duration.ofMillis(50));
      }
    }
  }

  /** Returns the error, if any, of a user's request that the node answers by itself. */
  public static CompletableFuture<Optional<ErrorCode>> refusal(SimulatedNode node, String user) {
    return node.call(
            new Request.ListReplicas(),
            Duration.ofMillis(100),
            context ->
                new RequestContext(
                    context.deadlineNanos(),
                    RequestContext.NO_SESSION,
                    0,
                    0,
                    user,
                    null,
                    null,
                    0,
                    0,
                    RequestContext.NO_STAMP,
                    false))
        .handle((response, failure) ->
            Optional.ofNullable((KvException) failure).map(KvException::code));
  }

  public static Bytes key(String user) {
    return utf8("user/" + user);
  }

  public static Bytes account(String user) {
    return utf8("{\"password\":\"%s\",\"roles\":[\"data\"]}".formatted(hash(user)));
  }

  /** Hashes with one round and a fixed salt, which is fast and reproducible. */
  static String hash(String password) {
    try {
      byte[] hash =
          SecretKeyFactory.getInstance("PBKDF2WithHmacSHA512")
              .generateSecret(new PBEKeySpec(password.toCharArray(), new byte[3], 1, 256))
              .getEncoded();
      return "pbkdf2-sha512:1:AAAA:" + Base64.getEncoder().encodeToString(hash);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public RequestHandler apply(RequestHandler node) {
    return door.apply((context, request, responder) -> {
      String user = Objects.requireNonNullElse(context.principal(), userFor(request));
      CompletableFuture<Identity> login = node.identify(new Credentials(user, user), "");
      // An export must stay on its thread.
      SimulatedThread thread = request instanceof Request.Export ? SimulatedThread.current() : null;
      if (thread != null && !login.isDone() && !thread.tryAwait(login)) {
        return;
      }
      if (login.isDone() && !login.isCompletedExceptionally()) {
        node.handle(context, request, as(login.join(), responder));
        return;
      }
      var _ =
          login.whenComplete((who, failure) -> {
            if (who == null) {
              responder.fail((KvException) failure);
            } else {
              node.handle(context, request, as(who, responder));
            }
          });
    });
  }

  private String userFor(Request request) {
    return hasApplicationUser && !needsAdministrator(request) ? APPLICATION : ADMIN;
  }

  private static boolean needsAdministrator(Request request) {
    return switch (request.type().access()) {
      case ADMIN, KEYSPACE_ADMIN -> true;
      case OF_PARTS -> request.subrequests().stream().anyMatch(SimulatedLogins::needsAdministrator);
      default -> Identity.ACCOUNTS.equals(request.keyspace());
    };
  }

  private static Responder as(Identity who, Responder responder) {
    return new ForwardingResponder(responder) {
      @Override
      public Identity identity() {
        return who;
      }
    };
  }
}
