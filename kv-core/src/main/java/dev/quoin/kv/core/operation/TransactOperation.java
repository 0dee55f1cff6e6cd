package dev.quoin.kv.core.operation;

import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import java.util.ArrayList;
import java.util.List;

/** A transaction in one shard or embedded store. Runs {@code otherwise} if any check fails. */
public record TransactOperation(
    List<Precondition> checks, List<Operation> then, List<Operation> otherwise)
    implements Operation {
  public TransactOperation {
    checks = List.copyOf(checks);
    then = List.copyOf(then);
    otherwise = List.copyOf(otherwise);
  }

  static TransactOperation decode(BinaryReader in) {
    return new TransactOperation(
        TransactionCodec.checks(in), TransactionCodec.steps(in), TransactionCodec.steps(in));
  }

  @Override
  public Type type() {
    return Type.TRANSACT;
  }

  @Override
  public void encodeFields(BinaryWriter out) {
    TransactionCodec.checks(checks, out);
    TransactionCodec.steps(then, out);
    TransactionCodec.steps(otherwise, out);
  }

  @Override
  public boolean addsData() {
    return then.stream().anyMatch(Command::addsData)
        || otherwise.stream().anyMatch(Command::addsData);
  }

  @Override
  public void addKeysTo(ReadWriteSet keys) {
    keys.add(checks, then);
    keys.add(List.of(), otherwise);
  }

  @Override
  public void addCostTo(WriteCost cost) {
    cost.either(
        TransactionSteps.addCost(List.of(), then, new WriteCost()),
        TransactionSteps.addCost(List.of(), otherwise, new WriteCost()));
  }

  @Override
  public Result execute(WriteView view) {
    int failed = TransactionSteps.firstFailed(checks, view, new ArrayList<>());
    return TransactionSteps.run(failed, failed < 0 ? then : otherwise, view, true);
  }
}
