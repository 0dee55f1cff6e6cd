package dev.quoin.kv.core.operation;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import java.util.List;

/** The part of {@link CommandCodec} that encodes the fields of transaction commands. */
final class TransactionCodec {

  private static final int OF_ENTRY = 0;
  private static final int OF_RANGE = 1;
  private static final int BEFORE = 2;
  private static final int OF_COUNTER = 3;

  /** The modes that share a type number, in the order of their own numbers. */
  private static final List<PrepareMode> INSTANT_MODES =
      List.of(PrepareMode.BOUNDED, PrepareMode.LOCK, PrepareMode.AS_OF);

  private TransactionCodec() {}

  static void prepare(Command.Prepare prepare, BinaryWriter out) {
    switch (prepare.mode()) {
      case PLAIN -> out.octet(CommandCodec.PREPARE);
      case TIMED -> out.octet(CommandCodec.PREPARE_TIMED);
      case EXACT -> out.octet(CommandCodec.PREPARE_EXACT);
      case BOUNDED, LOCK, AS_OF ->
          out.octet(CommandCodec.PREPARE_INSTANT).number(INSTANT_MODES.indexOf(prepare.mode()));
    }
    id(prepare.id(), out).number(prepare.decider());
    checks(prepare.checks(), out);
    steps(prepare.steps(), out);
    if (prepare.mode() == PrepareMode.AS_OF) {
      out.number(prepare.asOf());
    }
  }

  static Command prepare(BinaryReader in, PrepareMode mode) {
    return new Command.Prepare(
        id(in),
        in.number(),
        checks(in),
        steps(in),
        mode,
        mode == PrepareMode.AS_OF ? notBefore(in) : 0);
  }

  static PrepareMode instantMode(BinaryReader in) {
    return INSTANT_MODES.get(in.number("mode", 0, INSTANT_MODES.size() - 1));
  }

  static Command decide(BinaryReader in, boolean isTimed) {
    Command.Decide decide =
        new Command.Decide(
            id(in),
            in.list("groups", BinaryReader::number),
            in.number("check", 0, Integer.MAX_VALUE) - 1,
            checks(in),
            steps(in),
            in.list("results", TransactionCodec::result),
            in.list("places", place -> place.number("place", 0, Integer.MAX_VALUE)),
            isTimed ? notBefore(in) : 0);
    if (decide.places().size() > decide.steps().size()
        || decide.places().stream().anyMatch(place -> place >= decide.results().size())) {
      throw in.malformed("the places of a decision do not match its steps and results");
    }
    return decide;
  }

  private static long notBefore(BinaryReader in) {
    long time = in.number();
    if (time <= 0) {
      throw in.malformed("time: " + time + " (expected: > 0)");
    }
    return time;
  }

  static BinaryWriter id(TransactionId id, BinaryWriter out) {
    return out.number(id.notAfter()).number(id.number());
  }

  static TransactionId id(BinaryReader in) {
    return new TransactionId(in.number(), in.number());
  }

  /** Writes each step as a length-prefixed byte string. */
  static void steps(List<Operation> steps, BinaryWriter out) {
    out.number(steps.size());
    for (Operation step : steps) {
      BinaryWriter part = new BinaryWriter();
      step.encode(part);
      out.bytes(part.finish());
    }
  }

  private static Result result(BinaryReader in) {
    return ResultCodec.decode(in.bytes("result", CommandCodec.MAX_VALUE_BYTES));
  }

  static List<Operation> steps(BinaryReader in) {
    return in.list("steps", TransactionCodec::step);
  }

  private static Operation step(BinaryReader in) {
    Bytes part = in.bytes("step", CommandCodec.MAX_VALUE_BYTES + 2 * CommandCodec.MAX_KEY_BYTES);
    BinaryReader stepIn = new BinaryReader(part, "transaction step");
    Operation step = Operation.Type.decode(stepIn.octet(), stepIn);
    stepIn.end();
    if (!(step instanceof Operation.OnKey)) {
      throw in.malformed(step.type() + " cannot be a step of a transaction");
    }
    return step;
  }

  static void checks(List<Precondition> checks, BinaryWriter out) {
    out.number(checks.size());
    for (Precondition check : checks) {
      if (check instanceof Precondition.OfEntry entry) {
        out.octet(OF_ENTRY).number(entry.keyspace()).bytes(entry.key());
        CommandCodec.condition(entry.condition(), out);
        out.flag(entry.isNegated());
      } else if (check instanceof Precondition.OfRange range) {
        out.octet(OF_RANGE).number(range.keyspace());
        CommandCodec.range(out, range.range()).number(range.count()).number(range.digest());
        out.flag(range.isNegated());
      } else if (check instanceof Precondition.Before before) {
        out.octet(BEFORE).number(before.millis());
      } else if (check instanceof Precondition.OfCounter counter) {
        out.octet(OF_COUNTER).number(counter.keyspace()).bytes(counter.key());
        out.number(counter.min()).number(counter.max()).flag(counter.isNegated());
      }
    }
  }

  static List<Precondition> checks(BinaryReader in) {
    return in.list("checks", TransactionCodec::check);
  }

  private static Precondition check(BinaryReader in) {
    int kind = in.octet();
    if (kind == BEFORE) {
      return new Precondition.Before(in.number());
    }
    int keyspace = CommandCodec.keyspace(in);
    return switch (kind) {
      case OF_ENTRY ->
          new Precondition.OfEntry(
              keyspace, CommandCodec.key(in), CommandCodec.condition(in), in.flag("negated"));
      case OF_RANGE ->
          new Precondition.OfRange(
              keyspace, CommandCodec.range(in), in.number(), in.number(), in.flag("negated"));
      case OF_COUNTER ->
          new Precondition.OfCounter(
              keyspace, CommandCodec.key(in), in.number(), in.number(), in.flag("negated"));
      default -> throw in.malformed("check type: " + kind + " (expected: 0 to 3)");
    };
  }
}
