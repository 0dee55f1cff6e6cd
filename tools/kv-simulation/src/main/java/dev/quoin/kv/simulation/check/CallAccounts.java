package dev.quoin.kv.simulation.check;

import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.client.ClientListener;
import dev.quoin.kv.client.ClientStatus;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.client.KvClientBuilder;
import dev.quoin.kv.client.Verb;
import dev.quoin.kv.spi.trace.Span;
import dev.quoin.kv.spi.trace.Tracer;
import dev.quoin.kv.testkit.simulation.internal.World;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a client's status counts each call while it is pending, and that its listener learns
 * of each call once. A call's span says independently when it begins and ends.
 */
public final class CallAccounts implements ClientListener, Tracer {
  /** The calls that are not one request each: they take several, or share one. */
  private static final Set<Verb> COMPOUND =
      EnumSet.of(Verb.DELETE_RANGE, Verb.WATCH, Verb.REVALIDATE);

  private final World world;
  private @Nullable KvClient client;
  private long begun;
  private long ended;
  private long reported;

  private CallAccounts(World world) {
    this.world = world;
  }

  public static KvClientBuilder keep(World world, KvClientBuilder builder) {
    CallAccounts accounts = new CallAccounts(world);
    return builder.listener(accounts).tracer(accounts);
  }

  @Override
  public void opened(KvClient opened) {
    client = opened;
  }

  @Override
  public void called(Verb verb, @Nullable ErrorCode failure, long nanos) {
    reported += COMPOUND.contains(verb) ? 0 : 1;
  }

  @Override
  public Span begin(Span.Kind kind, String name, @Nullable String parent) {
    String operation = name.split(" ", 2)[0].toUpperCase(Locale.ROOT);
    if (COMPOUND.stream().anyMatch(verb -> verb.name().equals(operation))) {
      return Span.NONE;
    }
    begun++;
    // From a task of its own, because a call passes between the client's stages within one.
    world.time().execute(this::check);
    return new Call();
  }

  private void check() {
    if (client == null) {
      return;
    }
    ClientStatus status = client.status();
    if (status.callsInFlight() + status.callsWaiting() < begun - ended) {
      broken(
          "%s calls are pending, but the status has %s in flight and %s waiting"
              .formatted(begun - ended, status.callsInFlight(), status.callsWaiting()));
    } else if (reported != ended) {
      broken("%s calls have ended, but the listener has learned of %s".formatted(ended, reported));
    }
  }

  private void broken(String what) {
    world.invariants().broken(what, null);
  }

  /** Has no context, so that the nodes treat the call like one that is not traced. */
  private final class Call implements Span {
    @Override
    public @Nullable String context() {
      return null;
    }

    @Override
    public Span set(String attribute, String value) {
      return this;
    }

    @Override
    public Span set(String attribute, long value) {
      return this;
    }

    @Override
    public void failedAttempt(ErrorCode code) {}

    @Override
    public void end(@Nullable ErrorCode failure) {
      ended++;
    }
  }
}
