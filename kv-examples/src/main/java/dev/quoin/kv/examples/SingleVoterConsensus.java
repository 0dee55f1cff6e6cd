package dev.quoin.kv.examples;

import dev.quoin.kv.spi.consensus.Consensus;
import dev.quoin.kv.spi.consensus.ConsensusContext;
import dev.quoin.kv.spi.consensus.ConsensusFactory;
import dev.quoin.kv.spi.consensus.ConsensusGroup;
import dev.quoin.kv.spi.consensus.GroupConfig;
import dev.quoin.kv.spi.consensus.GroupStateMachine;
import dev.quoin.kv.spi.consensus.GroupStorage;
import dev.quoin.kv.spi.runtime.SerialTask;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * A consensus for a cluster of one node, written against kv-spi alone. With a single voter there is
 * nothing to agree on: an entry is committed as soon as it is durable. This class is the node's
 * loop, and {@link SingleVoterGroup} is one group on it.
 *
 * <p>Each turn runs the queued tasks, and then syncs the log once for all that wait for it.
 */
public final class SingleVoterConsensus implements Consensus {
  /** Starts this consensus, under the name {@code single-voter}. */
  public static final class Factory implements ConsensusFactory {
    /** Creates the factory. Also called by {@link java.util.ServiceLoader}. */
    public Factory() {}

    @Override
    public String name() {
      return "single-voter";
    }

    @Override
    public boolean replicates() {
      return false;
    }

    @Override
    public Consensus start(ConsensusContext context) {
      return new SingleVoterConsensus(context);
    }
  }

  private final ConsensusContext context;
  private final SerialTask turns;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final CompletableFuture<Throwable> halted = new CompletableFuture<>();

  /** The tasks that wait for the next sync. Confined to the loop. */
  private List<Runnable> waiting = new ArrayList<>();

  private volatile @Nullable Long turnBeganNanos;
  private volatile boolean isClosed;

  private SingleVoterConsensus(ConsensusContext context) {
    this.context = context;
    this.turns = new SerialTask(context.platform().scheduler()::execute, this::turn);
  }

  @Override
  public ConsensusGroup open(GroupConfig config, GroupStorage storage, GroupStateMachine machine) {
    if (!config.initialMembers().equals(List.of(config.self()))) {
      throw SingleVoterGroup.unsupported("run a group of " + config.initialMembers());
    }
    return new SingleVoterGroup(this, config, storage, machine);
  }

  @Override
  public void execute(Runnable task) {
    if (isRunning()) {
      tasks.add(task);
      turns.run();
    }
  }

  @Override
  public void whenDurable(Runnable task) {
    waiting.add(task);
    // A task that has waited may call this after the sync, at the end of the turn.
    turns.run();
  }

  /** Holds the lock so that {@link #close} can wait for it. */
  private synchronized void turn() {
    turnBeganNanos = context.platform().clock().nanos();
    try {
      // Tasks that arrive meanwhile belong to the next turn, or they could put off the sync
      // forever.
      for (int left = tasks.size(); left > 0 && isRunning(); left--) {
        tasks.remove().run();
      }
      if (!waiting.isEmpty() && isRunning()) {
        List<Runnable> durable = waiting;
        waiting = new ArrayList<>();
        context.sync();
        durable.stream().takeWhile(task -> isRunning()).forEach(Runnable::run);
      }
    } catch (RuntimeException | Error e) {
      halt(e);
    } finally {
      turnBeganNanos = null;
    }
  }

  boolean isRunning() {
    return !isClosed && !halted.isDone();
  }

  @Override
  public long blockedNanos() {
    Long began = turnBeganNanos;
    return began == null ? 0 : context.platform().clock().nanos() - began;
  }

  @Override
  public void await(CompletableFuture<?> future) {
    CompletableFuture.anyOf(future, halted).exceptionally(failure -> failure).join();
  }

  @Override
  public void halt(Throwable cause) {
    if (halted.complete(cause)) {
      context.halted(cause);
    }
  }

  @Override
  public synchronized void close() {
    isClosed = true;
  }
}
