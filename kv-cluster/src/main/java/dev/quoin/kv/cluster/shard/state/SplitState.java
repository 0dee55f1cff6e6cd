package dev.quoin.kv.cluster.shard.state;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.core.entry.MetaRecord;
import dev.quoin.kv.core.operation.Command;
import dev.quoin.kv.core.operation.CopyPage;
import dev.quoin.kv.core.operation.ShardRole;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import org.jspecify.annotations.Nullable;

/**
 * A group's part in a split, as stored in the table {@code meta}. Immutable.
 *
 * @param attempt the latest attempt that the group has seen, or 0
 * @param step for a child, the number of the last page that it stored in this attempt
 * @param position for a child, how much of its parent it has stored
 */
record SplitState(ShardRole role, long attempt, long step, CopyPage.Position position) {
  static final Bytes KEY = Bytes.utf8("split");

  static SplitState of(ShardRole role, long attempt) {
    return new SplitState(role, attempt, 0, CopyPage.Position.START);
  }

  static SplitState decode(@Nullable Bytes record) {
    if (record == null) {
      return of(ShardRole.SERVING, 0);
    }
    BinaryReader in = new BinaryReader(Bytes.copyOf(MetaRecord.open(KEY, record)), "split");
    return new SplitState(ShardRole.read(in), in.number(), in.number(), CopyPage.Position.read(in));
  }

  Bytes encode() {
    BinaryWriter out = new BinaryWriter().number(role.number()).number(attempt).number(step);
    position.write(out);
    return MetaRecord.seal(KEY, out.finish());
  }

  /** Returns whether a step may follow this state. A repetition of the last step may. */
  boolean accepts(Command.SplitStep next) {
    if (next instanceof Command.SetRole set) {
      boolean isInOrder =
          set.attempt() > attempt
              || (set.attempt() == attempt && set.role().number() >= role.number());
      return role == ShardRole.FILLING
          ? set.role() == ShardRole.SERVING && set.attempt() == attempt
          : isInOrder && set.role() != ShardRole.FILLING;
    } else if (next instanceof Command.Fill fill) {
      return role == ShardRole.FILLING && fill.attempt() == attempt && fill.step() >= step;
    }
    return role == ShardRole.FILLING && ((Command.ResumeFill) next).attempt() >= attempt;
  }

  /** Returns the state after a step that this state {@linkplain #accepts accepts}. */
  SplitState after(Command.SplitStep next) {
    if (next instanceof Command.SetRole set) {
      return of(set.role(), set.attempt());
    } else if (next instanceof Command.Fill fill) {
      return new SplitState(role, attempt, fill.step(), fill.page().next());
    }
    long resumed = ((Command.ResumeFill) next).attempt();
    return resumed == attempt ? this : new SplitState(role, resumed, 0, position);
  }
}
