package dev.quoin.kv.tck.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KvException;
import dev.quoin.kv.spi.consensus.ConsensusFactory;
import dev.quoin.kv.spi.consensus.GroupConfig;
import dev.quoin.kv.spi.consensus.NodeId;
import dev.quoin.kv.spi.transport.PeerLink;
import dev.quoin.kv.tck.Awaits;
import dev.quoin.kv.tck.internal.MemoryStorage;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The members of one group and the network between them. It checks the rules of safety. */
final class TestGroup implements AutoCloseable {
  static final int SNAPSHOT_EVERY = 1_000;

  private final ConsensusFactory factory;
  private final List<NodeId> founders;
  private final Map<NodeId, TestMember> running = new ConcurrentHashMap<>();
  private final Map<NodeId, MemoryStorage> disks = new ConcurrentHashMap<>();
  private final Set<NodeId> isolated = ConcurrentHashMap.newKeySet();
  private final Map<Long, Bytes> committed = new ConcurrentHashMap<>();
  private final Map<Integer, NodeId> leaders = new ConcurrentHashMap<>();
  private final List<String> violations = new CopyOnWriteArrayList<>();

  /** Creates a group whose members have not started. */
  TestGroup(ConsensusFactory factory, int voters) {
    this.factory = factory;
    this.founders = IntStream.rangeClosed(1, voters).mapToObj(TestGroup::id).toList();
  }

  static TestGroup start(ConsensusFactory factory, int voters) {
    TestGroup group = new TestGroup(factory, voters);
    factory.check();
    group.founders.forEach(group::start);
    return group;
  }

  static NodeId id(int number) {
    return new NodeId("n" + number + "#1");
  }

  MemoryStorage disk(NodeId id) {
    return disks.computeIfAbsent(id, first -> new MemoryStorage());
  }

  TestMember start(NodeId id) {
    TestMember member =
        new TestMember(this, factory, new GroupConfig(1, id, founders, SNAPSHOT_EVERY), disk(id));
    for (TestMember other : running.values()) {
      link(member, other);
      link(other, member);
    }
    running.put(id, member);
    result(member.group.start());
    return member;
  }

  private void link(TestMember from, TestMember to) {
    PeerLink link =
        new PeerLink() {
          @Override
          public boolean send(long channel, Bytes message) {
            check(channel == from.channel(), "a message was sent on channel " + channel);
            if (!isolated.contains(from.id) && !isolated.contains(to.id)) {
              to.consensus.received(from.id.name(), message);
            }
            return true;
          }

          @Override
          public void close() {}
        };
    from.consensus.connect(to.node(), link, link);
  }

  /** Stops a member, and discards the writes that it has not synced. */
  void losePower(TestMember member) {
    running.remove(member.id);
    running.values().forEach(other -> other.consensus.disconnect(member.node()));
    member.failSyncs();
    member.close();
    disks.put(member.id, member.storage.afterPowerLoss());
  }

  void isolate(TestMember member) {
    isolated.add(member.id);
  }

  void heal() {
    isolated.clear();
  }

  List<TestMember> members() {
    return List.copyOf(running.values());
  }

  List<TestMember> othersThan(TestMember member) {
    return members().stream().filter(other -> !other.equals(member)).toList();
  }

  /** Waits for a leader that is not isolated. */
  TestMember leader() {
    AtomicReference<@Nullable TestMember> found = new AtomicReference<>();
    until(() ->
        members().stream()
            .filter(member -> member.leads() && !isolated.contains(member.id))
            .max(Comparator.comparingInt(member -> member.group.term()))
            .map(member -> found.compareAndSet(null, member))
            .isPresent());
    return Objects.requireNonNull(found.get());
  }

  /** Calls the leader until a call succeeds, because a busy machine may cause an election. */
  <T> T onLeader(Function<TestMember, CompletableFuture<T>> call) {
    AtomicReference<CompletableFuture<T>> last = new AtomicReference<>();
    until(() -> {
      CompletableFuture<T> attempt = call.apply(leader());
      last.set(attempt);
      until(attempt::isDone);
      return !attempt.isCompletedExceptionally();
    });
    return Objects.requireNonNull(last.get()).join();
  }

  /** Commits a word at least once, and returns its index. */
  long commit(String word) {
    return onLeader(leader -> leader.propose(word));
  }

  <T> T result(CompletableFuture<T> future) {
    until(future::isDone);
    return future.join();
  }

  KvException failure(CompletableFuture<?> future) {
    until(future::isDone);
    Throwable failure = future.handle((result, thrown) -> thrown).join();
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    assertThat(cause).as("the failure of a call").isInstanceOf(KvException.class);
    return (KvException) Objects.requireNonNull(cause);
  }

  /** Waits for a condition, but fails as soon as a rule is broken. */
  void until(BooleanSupplier condition) {
    try {
      Awaits.until(() -> !violations.isEmpty() || condition.getAsBoolean());
    } catch (Exception e) {
      throw new AssertionError("a wait failed", e);
    }
    assertThat(violations).as("violations").isEmpty();
  }

  void check(boolean holds, String violation) {
    if (!holds) {
      violations.add(violation);
    }
  }

  /** Checks a command that a member applies. Changes of the members never lower the majority. */
  void checkCommitted(long index, Bytes command) {
    long copies = disks.values().stream().filter(disk -> disk.isDurable(index, command)).count();
    check(
        copies > founders.size() / 2,
        "entry %s was applied while it was durable on %s members".formatted(index, copies));
    Bytes earlier = committed.putIfAbsent(index, command);
    check(earlier == null || earlier.equals(command), "members differ in entry " + index);
  }

  void checkLeader(int term, NodeId leader) {
    NodeId other = leaders.putIfAbsent(term, leader);
    check(other == null || other.equals(leader), "term " + term + " has two leaders");
    long votes = disks.values().stream().filter(disk -> disk.hasVoted(term, leader)).count();
    check(votes > founders.size() / 2, "%s leads with %s durable votes".formatted(leader, votes));
    long behind =
        members().stream().filter(it -> !it.id.equals(leader) && it.group.term() < term).count();
    check(
        disks.size() - behind > founders.size() / 2,
        "%s leads term %s, which no majority reports".formatted(leader, term));
  }

  @Override
  public void close() {
    running.values().forEach(TestMember::close);
    assertThat(violations).as("violations").isEmpty();
  }
}
