package dev.quoin.kv.tck.consensus;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.consensus.GroupStateMachine;
import dev.quoin.kv.spi.consensus.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A state machine that lists its commands, and checks the order of its calls. Thread-safe. */
final class WordList implements GroupStateMachine {
  /** The command that makes {@link #apply} throw. */
  static final String POISON = "poison";

  private final TestGroup group;
  private final List<String> words = new ArrayList<>();
  private final List<Object> attachments = new ArrayList<>();
  private long index;
  private @Nullable NodeId leader;

  volatile boolean hasState = true;
  volatile boolean wasAskedForState;
  volatile boolean wasRestored;

  WordList(TestGroup group) {
    this.group = group;
  }

  synchronized List<String> words() {
    return List.copyOf(words);
  }

  synchronized List<Object> attachments() {
    return List.copyOf(attachments);
  }

  synchronized long index() {
    return index;
  }

  synchronized @Nullable NodeId leader() {
    return leader;
  }

  @Override
  public Bytes apply(long next, Bytes command, @Nullable Object attachment) {
    group.checkCommitted(next, command);
    if (command.toUtf8().equals(POISON)) {
      throw new IllegalStateException(POISON);
    }
    synchronized (this) {
      skip(next);
      words.add(command.toUtf8());
      if (attachment != null) {
        attachments.add(attachment);
      }
    }
    return Bytes.utf8(Long.toString(next));
  }

  @Override
  public synchronized void skip(long next) {
    group.check(next == index + 1, "entry %s was passed after entry %s".formatted(next, index));
    index = next;
  }

  @Override
  public synchronized List<Bytes> snapshot(long at) {
    group.check(at == index, "a snapshot at %s was taken after entry %s".formatted(at, index));
    // Two chunks, so that an implementation that keeps only one is noticed.
    return List.of(Bytes.utf8("words"), Bytes.utf8(String.join(",", words)));
  }

  @Override
  public boolean hasState(long at) {
    wasAskedForState = true;
    return hasState;
  }

  @Override
  public synchronized void restore(long at, List<Bytes> chunks) {
    group.check(hasState, "a snapshot was installed before hasState returned true");
    words.clear();
    String text = chunks.get(1).toUtf8();
    if (!text.isEmpty()) {
      words.addAll(List.of(text.split(",", -1)));
    }
    index = at;
    wasRestored = true;
  }

  @Override
  public void leaderChanged(@Nullable NodeId now, int term) {
    synchronized (this) {
      leader = now;
    }
    if (now != null) {
      group.checkLeader(term, now);
    }
  }
}
