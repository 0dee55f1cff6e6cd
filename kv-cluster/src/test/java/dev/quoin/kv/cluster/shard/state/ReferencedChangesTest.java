package dev.quoin.kv.cluster.shard.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.core.entry.Condition;
import dev.quoin.kv.core.entry.HybridLogicalClock;
import dev.quoin.kv.core.entry.Lifespan;
import dev.quoin.kv.core.history.ChangeBlock;
import dev.quoin.kv.core.history.EncodedChanges;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.DeleteOperation;
import dev.quoin.kv.core.operation.EntryCodec;
import dev.quoin.kv.core.operation.LogEntry;
import dev.quoin.kv.core.operation.PutOperation;
import dev.quoin.kv.core.operation.Submission;
import dev.quoin.kv.spi.storage.Durability;
import dev.quoin.kv.spi.storage.StorageEngine;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.internal.Stores;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReferencedChangesTest {
  @TempDir Path directory;

  /** Watches may move between replicas, so a reference must decode to what a copy would hold. */
  @Test
  void watchEventsDecodedFromALogEntryEqualThoseRecordedWhileApplyingIt() {
    SplittableRandom random = new SplittableRandom(Seeds.next("referenced changes"));
    try (StorageEngine one = open("one");
        StorageEngine other = open("other")) {
      KeyspaceStateMachine referring = KeyspaceStateMachine.open(one, Durability.BUFFERED);
      KeyspaceStateMachine copying = KeyspaceStateMachine.open(other, Durability.BUFFERED);
      for (int index = 1; index <= 200; index++) {
        long time = HybridLogicalClock.at(1_000_000 + 100L * index);
        List<Submission> commands = new ArrayList<>();
        commands.add(
            Submission.of(
                new PutOperation(
                    1, Bytes.utf8("large"), Bytes.copyOf(new byte[1_000]), Condition.ALWAYS, 0)));
        for (int i = 0; i < 20; i++) {
          commands.add(command(random));
        }
        assertThat(
                referring.apply(
                    List.of(EntryCodec.decode(index, EntryCodec.encode(time, commands, 0, true)))))
            .isEqualTo(copying.apply(List.of(new LogEntry(index, time, commands))));

        ChangeBlock block = referring.takeChanges();
        assertThat(block).isInstanceOf(EncodedChanges.class);
        assertThat(block.changes()).isEqualTo(copying.takeChanges().changes());
      }
    }
  }

  private StorageEngine open(String name) {
    return Stores.engine(directory.resolve(name));
  }

  private static Submission command(SplittableRandom random) {
    Bytes key = Bytes.utf8("k" + random.nextInt(10));
    long[] lifespans = {0, 0, -150, 1_010_000, Lifespan.KEPT};
    Condition condition = random.nextInt(3) == 0 ? Condition.ABSENT : Condition.ALWAYS;
    Command command =
        switch (random.nextInt(10)) {
          case 0 -> new Command.RegisterSession(1);
          case 1 -> new Command.RemoveExpired(0);
          case 2, 3 -> new DeleteOperation(1, key, Condition.ALWAYS);
          default ->
              new PutOperation(
                  1 + random.nextInt(2),
                  key,
                  Bytes.utf8("v" + random.nextInt()),
                  condition,
                  lifespans[random.nextInt(lifespans.length)]);
        };
    // Few sequence numbers, so that many of these are retries.
    return random.nextInt(4) == 0
        ? new Submission(1, random.nextInt(1, 300), 0, command)
        : Submission.of(command);
  }
}
