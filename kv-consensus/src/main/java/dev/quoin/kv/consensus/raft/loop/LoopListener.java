package dev.quoin.kv.consensus.raft.loop;

/** Receives events from a {@link RaftLoop}. Methods must not block. */
public interface LoopListener {
  /**
   * Called once, on any thread, when the loop halts. Its groups no longer run or send messages. The
   * node must stop, because the contents of its disk are unknown.
   */
  void halted(Throwable cause);
}
