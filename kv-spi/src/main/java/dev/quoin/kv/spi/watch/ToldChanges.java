package dev.quoin.kv.spi.watch;

import dev.quoin.kv.Change;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.message.Response.Changes.Part;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Answers as changes with their tokens, for whoever hands them on. */
public final class ToldChanges {
  private ToldChanges() {}

  /**
   * Returns the changes of an answer.
   *
   * @param before the token that was asked with
   */
  public static List<Change> of(WatchToken before, Response.Changes answer) {
    List<Change> changes = new ArrayList<>();
    List<Part> reached = new ArrayList<>();
    answer.parts().forEach(part -> reached.add(new Part(part.group(), part.position(), List.of())));
    for (int i = 0; i < reached.size(); i++) {
      Part part = answer.parts().get(i);
      PartStart start = new PartStart(before, answer.keyspace(), reached.subList(0, i));
      for (Response.Changed changed : part.changes()) {
        changes.add(new ToldChange(start, part.group(), changed));
      }
    }
    return changes;
  }

  /** The token at which a part of an answer begins, worked out when it is first asked for. */
  private static final class PartStart implements Supplier<WatchToken> {
    private final WatchToken asked;
    private final int keyspace;
    private final List<Part> earlier;
    private @Nullable WatchToken token;

    PartStart(WatchToken asked, int keyspace, List<Part> earlier) {
      this.asked = asked;
      this.keyspace = keyspace;
      this.earlier = earlier;
    }

    @Override
    public synchronized WatchToken get() {
      if (token == null) {
        token = asked.after(new Response.Changes(keyspace, earlier));
      }
      return token;
    }

    /** Changes are equal by their tokens, among the rest. */
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof PartStart that && get().equals(that.get());
    }

    @Override
    public int hashCode() {
      return get().hashCode();
    }
  }
}
