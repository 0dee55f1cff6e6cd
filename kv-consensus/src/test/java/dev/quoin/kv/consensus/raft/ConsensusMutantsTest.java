package dev.quoin.kv.consensus.raft;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.consensus.Consensus;
import dev.quoin.kv.spi.consensus.ConsensusContext;
import dev.quoin.kv.spi.consensus.ConsensusFactory;
import dev.quoin.kv.spi.consensus.ConsensusGroup;
import dev.quoin.kv.spi.consensus.GroupConfig;
import dev.quoin.kv.spi.consensus.GroupStateMachine;
import dev.quoin.kv.spi.consensus.GroupStorage;
import dev.quoin.kv.tck.consensus.ReplicatedConsensusTck;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.support.ReflectionSupport;

/** Checks that the conformance kit notices faults that are put into the default consensus. */
@Tag("mutants")
class ConsensusMutantsTest {
  /** Replaces one method of an object. */
  private interface Replacement {
    @Nullable Object call(Object[] arguments);
  }

  @Test
  void kitNoticesAnAcknowledgementBeforeTheSync() {
    ConsensusFactory mutant =
        mutant(
            context -> with(ConsensusContext.class, context, "sync", arguments -> null),
            machine -> machine,
            group -> group);

    assertNoticed(mutant, "commandIsNotCommittedBeforeItIsDurable", "durable");
  }

  @Test
  void kitNoticesCommandsThatAreAppliedOutOfOrder() {
    ConsensusFactory mutant =
        mutant(context -> context, ConsensusMutantsTest::swapping, group -> group);

    assertNoticed(mutant, "commandsAreAppliedInTheOrderOfTheirProposals", "was passed after entry");
  }

  /** Applies each odd command after its successor. */
  private static GroupStateMachine swapping(GroupStateMachine machine) {
    Deque<Object[]> held = new ArrayDeque<>();
    return with(
        GroupStateMachine.class,
        machine,
        "apply",
        command -> {
          held.push(command);
          if (held.size() == 2) {
            held.forEach(it -> machine.apply((Long) it[0], (Bytes) it[1], it[2]));
            held.clear();
          }
          return Bytes.utf8(command[0].toString());
        });
  }

  @Test
  void kitNoticesAReadThatIsConfirmedWithoutAMajority() {
    ConsensusFactory mutant =
        mutant(
            context -> context,
            machine -> machine,
            group ->
                with(
                    ConsensusGroup.class,
                    group,
                    "readIndex",
                    arguments -> {
                      Object unconfirmed =
                          CompletableFuture.completedFuture(group.knownCommitIndex());
                      return unconfirmed;
                    }));

    assertNoticed(
        mutant, "replacedLeaderConfirmsNoStaleReadAndCommitsNothing", "greater than or equal");
  }

  private static void assertNoticed(ConsensusFactory mutant, String test, String symptom) {
    ReplicatedConsensusTck kit =
        new ReplicatedConsensusTck() {
          @Override
          protected ConsensusFactory factory() {
            return mutant;
          }
        };
    Method method = ReflectionSupport.findMethod(kit.getClass(), test).orElseThrow();
    assertThatThrownBy(() -> ReflectionSupport.invokeMethod(method, kit))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining(symptom);
  }

  private static ConsensusFactory mutant(
      UnaryOperator<ConsensusContext> contexts,
      UnaryOperator<GroupStateMachine> machines,
      UnaryOperator<ConsensusGroup> groups) {
    ConsensusFactory factory = new MicroRaftFactory();
    return with(
        ConsensusFactory.class,
        factory,
        "start",
        context -> {
          Consensus real = factory.start(contexts.apply((ConsensusContext) context[0]));
          return with(
              Consensus.class,
              real,
              "open",
              it ->
                  groups.apply(
                      real.open(
                          (GroupConfig) it[0],
                          (GroupStorage) it[1],
                          machines.apply((GroupStateMachine) it[2]))));
        });
  }

  private static <T> T with(Class<T> type, T real, String name, Replacement replacement) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) ->
                method.getName().equals(name)
                    ? replacement.call(arguments)
                    : ReflectionSupport.invokeMethod(
                        method, real, arguments == null ? new Object[0] : arguments)));
  }
}
