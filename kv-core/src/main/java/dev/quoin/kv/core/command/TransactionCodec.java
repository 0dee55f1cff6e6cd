package dev.quoin.kv.core.command;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import java.util.List;

/** The fields of commands of transactions; a part of {@link CommandCodec}. */
final class TransactionCodec {
  static final int READ = 11;
  static final int TRANSACT = 12;
  static final int PREPARE = 13;
  static final int DECIDE = 14;
  static final int DECLINE = 15;
  static final int ABORT = 16;
  static final int RESOLVE = 17;
  static final int FORGET = 18;
  static final int PREPARE_TIMED = 19;
  static final int DECIDE_TIMED = 20;

  private static final int OF_ENTRY = 0;
  private static final int OF_RANGE = 1;

  private TransactionCodec() {}

  static void encode(Command.OfTransaction command, BinaryWriter out) {
    if (command instanceof Command.Transact transact) {
      checks(transact.checks(), out.octet(TRANSACT));
      steps(transact.then(), out);
      steps(transact.otherwise(), out);
    } else if (command instanceof Command.Prepare prepare) {
      id(prepare.id(), out.octet(prepare.isTimed() ? PREPARE_TIMED : PREPARE))
          .number(prepare.decider());
      checks(prepare.checks(), out);
      steps(prepare.steps(), out);
    } else if (command instanceof Command.Decide decide) {
      id(decide.id(), out.octet(decide.notBefore() == 0 ? DECIDE : DECIDE_TIMED))
          .number(decide.others().size());
      decide.others().forEach(out::number);
      out.number(decide.failedCheck() + 1);
      checks(decide.checks(), out);
      steps(decide.steps(), out);
      out.number(decide.results().size());
      decide.results().forEach(result -> out.bytes(ResultCodec.encode(result)));
      out.number(decide.places().size());
      decide.places().forEach(out::number);
      if (decide.notBefore() != 0) {
        out.number(decide.notBefore());
      }
    } else if (command instanceof Command.Decline decline) {
      out.octet(DECLINE).number(decline.failedCheck());
    } else if (command instanceof Command.Abort abort) {
      id(abort.id(), out.octet(ABORT));
    } else if (command instanceof Command.Resolve resolve) {
      id(resolve.id(), out.octet(RESOLVE)).number(resolve.time());
    } else if (command instanceof Command.Forget forget) {
      id(forget.id(), out.octet(FORGET));
    }
  }

  static Command decode(int kind, BinaryReader in) {
    return switch (kind) {
      case READ -> new Command.Read(CommandCodec.keyspace(in), CommandCodec.key(in));
      case TRANSACT -> new Command.Transact(checks(in), steps(in), steps(in));
      case PREPARE, PREPARE_TIMED ->
          new Command.Prepare(id(in), in.number(), checks(in), steps(in), kind == PREPARE_TIMED);
      case DECIDE, DECIDE_TIMED ->
          new Command.Decide(
              id(in),
              in.list("groups", BinaryReader::number),
              in.number("check", 0, Integer.MAX_VALUE) - 1,
              checks(in),
              steps(in),
              in.list("results", TransactionCodec::result),
              in.list("places", place -> place.number("place", 0, Integer.MAX_VALUE)),
              kind == DECIDE ? 0 : notBefore(in));
      case DECLINE -> new Command.Decline(in.number("check", 0, Integer.MAX_VALUE));
      case ABORT -> new Command.Abort(id(in));
      case RESOLVE -> new Command.Resolve(id(in), in.number());
      case FORGET -> new Command.Forget(id(in));
      default ->
          throw in.malformed("kind: " + kind + " (expected: 1 to " + CommandCodec.PURGE + ")");
    };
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
    long notAfter = in.number();
    return new TransactionId(notAfter, in.number());
  }

  /** Each stands as a byte string of its own. */
  static void steps(List<Command> steps, BinaryWriter out) {
    out.number(steps.size());
    for (Command step : steps) {
      BinaryWriter part = new BinaryWriter();
      CommandCodec.encode(step, part);
      out.bytes(part.finish());
    }
  }

  private static Result result(BinaryReader in) {
    return ResultCodec.decode(in.bytes("result", CommandCodec.MAX_VALUE_BYTES));
  }

  static List<Command> steps(BinaryReader in) {
    return in.list("steps", TransactionCodec::step);
  }

  private static Command step(BinaryReader in) {
    Bytes part = in.bytes("step", CommandCodec.MAX_VALUE_BYTES + 2 * CommandCodec.MAX_KEY_BYTES);
    BinaryReader its = new BinaryReader(part, "step of a transaction");
    Command step = CommandCodec.command(its);
    its.end();
    if (!isStep(step)) {
      throw in.malformed("step: " + step.getClass().getSimpleName() + " (expected: of one key)");
    }
    return step;
  }

  private static boolean isStep(Command step) {
    return step instanceof Command.Read
        || step instanceof Command.Put
        || step instanceof Command.Delete
        || step instanceof Command.Increment
        || step instanceof Command.Append
        || step instanceof Command.Expire
        || step instanceof Command.Lease;
  }

  static void checks(List<Precondition> checks, BinaryWriter out) {
    out.number(checks.size());
    for (Precondition check : checks) {
      if (check instanceof Precondition.OfEntry entry) {
        out.octet(OF_ENTRY).number(entry.keyspace()).bytes(entry.key());
        CommandCodec.condition(entry.condition(), out);
        out.number(entry.isNegated() ? 1 : 0);
      } else if (check instanceof Precondition.OfRange range) {
        out.octet(OF_RANGE).number(range.keyspace());
        CommandCodec.range(out, range.range()).number(range.count()).number(range.digest());
        out.number(range.isNegated() ? 1 : 0);
      }
    }
  }

  static List<Precondition> checks(BinaryReader in) {
    return in.list("checks", TransactionCodec::check);
  }

  private static Precondition check(BinaryReader in) {
    int kind = in.octet();
    int keyspace = CommandCodec.keyspace(in);
    return switch (kind) {
      case OF_ENTRY ->
          new Precondition.OfEntry(
              keyspace, CommandCodec.key(in), CommandCodec.condition(in), in.flag("negated"));
      case OF_RANGE ->
          new Precondition.OfRange(
              keyspace,
              new KeyRange(CommandCodec.bound("from", in), CommandCodec.bound("to", in)),
              in.number(),
              in.number(),
              in.flag("negated"));
      default -> throw in.malformed("check: " + kind + " (expected: 0 or 1)");
    };
  }
}
