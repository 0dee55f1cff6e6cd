package dev.quoin.kv.internal.watch;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Change;
import dev.quoin.kv.Version;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.message.Response.Changes.Part;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Converts watch responses to {@link Change} events with resume tokens. */
public final class ResumableChanges {
  private ResumableChanges() {}

  /**
   * Returns the changes in a response, in order.
   *
   * @param before the token that was sent in the request
   */
  public static List<Change> of(WatchToken before, Response.Changes response) {
    List<Change> changes = new ArrayList<>();
    List<Part> reached = new ArrayList<>();
    response
        .parts()
        .forEach(part -> reached.add(new Part(part.group(), part.position(), List.of())));
    for (int i = 0; i < reached.size(); i++) {
      Part part = response.parts().get(i);
      PartStart start = new PartStart(before, response.keyspace(), reached.subList(0, i));
      for (Response.Changed changed : part.changes()) {
        changes.add(new LazyTokenChange(start, part.group(), changed));
      }
    }
    return changes;
  }

  /** Returns when the entry of a change expires, or 0 if it never does or that is unknown. */
  public static long expiresAtMillis(Change change) {
    return change instanceof LazyTokenChange own ? own.changed.expiresAtMillis() : 0;
  }

  /** Lazily computes the token at the start of one group's part of a response. */
  private static final class PartStart implements Supplier<WatchToken> {
    private final WatchToken requestToken;
    private final int keyspace;
    private final List<Part> earlier;
    private @Nullable WatchToken token;

    PartStart(WatchToken requestToken, int keyspace, List<Part> earlier) {
      this.requestToken = requestToken;
      this.keyspace = keyspace;
      this.earlier = earlier;
    }

    @Override
    public synchronized WatchToken get() {
      if (token == null) {
        token = requestToken.after(new Response.Changes(keyspace, earlier));
      }
      return token;
    }

    /** Compares by token, because the equality of the enclosing change depends on this method. */
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof PartStart that && get().equals(that.get());
    }

    @Override
    public int hashCode() {
      return get().hashCode();
    }
  }

  /** A change whose token is computed on demand, because most consumers never need it. */
  private record LazyTokenChange(Supplier<WatchToken> before, long group, Response.Changed changed)
      implements Change {
    WatchToken position() {
      return before.get().with(group, changed.position());
    }

    @Override
    public Bytes key() {
      return changed.key();
    }

    @Override
    public Optional<Bytes> value() {
      return Optional.ofNullable(changed.value());
    }

    @Override
    public boolean isExpiry() {
      return changed.isExpiry();
    }

    @Override
    public Version version() {
      return changed.version();
    }

    @Override
    public Instant time() {
      return Instant.ofEpochMilli(changed.millis());
    }

    @Override
    public Optional<Bytes> previous() {
      return Optional.ofNullable(changed.previous());
    }

    @Override
    public String token() {
      return position().text();
    }

    @Override
    public String toString() {
      return key() + (changed.value() == null ? " removed" : " = " + changed.value());
    }
  }
}
