package dev.quoin.kv.consensus.raft.cluster;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.consensus.raft.codec.Operation;
import io.microraft.statemachine.StateMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A state machine that appends each non-empty command to a list of words. */
public final class ListMachine implements StateMachine {
  private final List<String> words = new ArrayList<>();

  @Override
  public synchronized Object runOperation(long index, Object operation) {
    String word = ((Operation) operation).payload().toUtf8();
    if (!word.isEmpty()) {
      words.add(word);
    }
    return index;
  }

  @Override
  public synchronized void takeSnapshot(long index, Consumer<Object> chunks) {
    int half = words.size() / 2;
    chunks.accept(Operation.of(joined(words.subList(0, half))));
    chunks.accept(Operation.of(joined(words.subList(half, words.size()))));
  }

  @Override
  public synchronized void installSnapshot(long index, List<Object> chunks) {
    words.clear();
    for (Object chunk : chunks) {
      String text = ((Operation) chunk).payload().toUtf8();
      if (!text.isEmpty()) {
        words.addAll(List.of(text.split(",")));
      }
    }
  }

  private static Bytes joined(List<String> some) {
    return Bytes.utf8(String.join(",", some));
  }

  @Override
  public Object getNewTermOperation() {
    return Operation.of(Bytes.EMPTY);
  }

  /** Returns all words so far. */
  public synchronized List<String> words() {
    return List.copyOf(words);
  }
}
