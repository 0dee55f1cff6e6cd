package dev.quoin.kv.cluster.catalog;

import static dev.quoin.kv.cluster.catalog.CatalogFields.text;
import static dev.quoin.kv.cluster.catalog.CatalogFields.texts;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.cluster.catalog.CatalogCommand.AbandonMove;
import dev.quoin.kv.cluster.catalog.CatalogCommand.AdmitNode;
import dev.quoin.kv.cluster.catalog.CatalogCommand.Bootstrap;
import dev.quoin.kv.cluster.catalog.CatalogCommand.CancelMove;
import dev.quoin.kv.cluster.catalog.CatalogCommand.CancelSplit;
import dev.quoin.kv.cluster.catalog.CatalogCommand.CreateKeyspace;
import dev.quoin.kv.cluster.catalog.CatalogCommand.CreatePool;
import dev.quoin.kv.cluster.catalog.CatalogCommand.DrainNode;
import dev.quoin.kv.cluster.catalog.CatalogCommand.DropKeyspace;
import dev.quoin.kv.cluster.catalog.CatalogCommand.EndSplit;
import dev.quoin.kv.cluster.catalog.CatalogCommand.FinishSplit;
import dev.quoin.kv.cluster.catalog.CatalogCommand.FinishStep;
import dev.quoin.kv.cluster.catalog.CatalogCommand.JudgeQuota;
import dev.quoin.kv.cluster.catalog.CatalogCommand.NewNode;
import dev.quoin.kv.cluster.catalog.CatalogCommand.RaiseFeatureLevel;
import dev.quoin.kv.cluster.catalog.CatalogCommand.RaiseLimits;
import dev.quoin.kv.cluster.catalog.CatalogCommand.RecoverGroup;
import dev.quoin.kv.cluster.catalog.CatalogCommand.RecreateGroup;
import dev.quoin.kv.cluster.catalog.CatalogCommand.RegisterNode;
import dev.quoin.kv.cluster.catalog.CatalogCommand.RemoveNode;
import dev.quoin.kv.cluster.catalog.CatalogCommand.RenewSplit;
import dev.quoin.kv.cluster.catalog.CatalogCommand.ResumeMoves;
import dev.quoin.kv.cluster.catalog.CatalogCommand.SetCapacity;
import dev.quoin.kv.cluster.catalog.CatalogCommand.SetLost;
import dev.quoin.kv.cluster.catalog.CatalogCommand.SetMaintenance;
import dev.quoin.kv.cluster.catalog.CatalogCommand.SetQuota;
import dev.quoin.kv.cluster.catalog.CatalogCommand.SetZone;
import dev.quoin.kv.cluster.catalog.CatalogCommand.StartMove;
import dev.quoin.kv.cluster.catalog.CatalogCommand.StartSplit;
import dev.quoin.kv.cluster.placement.Placement;
import dev.quoin.kv.internal.wire.KindTable;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.routing.PoolMode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongBiFunction;

/**
 * The kinds of {@link CatalogCommand}, each in one row with its number, writer, reader and effect.
 *
 * <p>A command is encoded as a format byte, its number, and the record's fields in order, written
 * by {@link BinaryWriter}. Each command has exactly one encoding.
 */
final class CommandKinds {
  private static final int FORMAT = 1;

  static final KindTable<CatalogCommand, BinaryWriter, BinaryReader> ENCODINGS =
      new KindTable<>(CatalogCommand.class, BinaryWriter::octet);
  private static final Map<Class<?>, ToLongBiFunction<CatalogCommand, CatalogDraft>> EFFECTS =
      new HashMap<>();

  static {
    addClusterCommands();
    addNodeCommands();
    addMoveCommands();
    addSplitCommands();
  }

  private CommandKinds() {}

  static Bytes encode(CatalogCommand command) {
    BinaryWriter out = new BinaryWriter().octet(FORMAT);
    ENCODINGS.write(out, command);
    return out.finish();
  }

  static CatalogCommand decode(Bytes input) {
    BinaryReader in = new BinaryReader(input, "catalog command");
    in.format(FORMAT);
    CatalogCommand command = ENCODINGS.read(in, in.octet(), text -> in.malformed("kind: " + text));
    in.end();
    return command;
  }

  /** Applies a command to a draft, and returns the number that the command documents. */
  static long execute(CatalogCommand command, CatalogDraft draft) {
    return Objects.requireNonNull(EFFECTS.get(command.getClass())).applyAsLong(command, draft);
  }

  private static void addClusterCommands() {
    row(
        1,
        Bootstrap.class,
        CommandKinds::bootstrap,
        CommandKinds::bootstrap,
        ClusterCommands::bootstrap);
    variant(
        15,
        CreatePool.class,
        create -> create.copies() != Placement.COPIES,
        (out, create) -> pool(out.number(create.copies()), create),
        CommandKinds::poolOfCopies);
    variant(
        13,
        CreatePool.class,
        create -> create.mode() == PoolMode.EVENTUAL,
        CommandKinds::pool,
        in -> pool(in, PoolMode.EVENTUAL));
    row(
        6,
        CreatePool.class,
        CommandKinds::pool,
        in -> pool(in, PoolMode.RAFT),
        ClusterCommands::createPool);
    variant(
        14,
        CreateKeyspace.class,
        create -> create.maxKeyspaces() != CreateKeyspace.NO_LIMIT,
        (out, create) -> keyspace(out.number(create.maxKeyspaces()), create),
        in -> keyspace(in, in.number("limit", 0, CreateKeyspace.NO_LIMIT - 1)));
    row(
        7,
        CreateKeyspace.class,
        CommandKinds::keyspace,
        in -> keyspace(in, CreateKeyspace.NO_LIMIT),
        ClusterCommands::createKeyspace);
    variant(
        31,
        DropKeyspace.class,
        drop -> drop.number() != 0,
        (out, drop) -> out.text(drop.name()).number(drop.number()),
        in -> new DropKeyspace(text(in, "name"), in.number("keyspace", 1, Integer.MAX_VALUE)));
    row(
        8,
        DropKeyspace.class,
        (out, drop) -> out.text(drop.name()),
        in -> new DropKeyspace(text(in, "name")),
        ClusterCommands::dropKeyspace);
    row(
        12,
        RaiseFeatureLevel.class,
        (out, raise) -> out.number(raise.level()),
        in -> new RaiseFeatureLevel(level(in)),
        ClusterCommands::raise);
    row(
        21,
        SetQuota.class,
        (out, set) -> out.text(set.keyspace()).number(set.bytes()),
        in -> new SetQuota(text(in, "keyspace"), in.number()),
        noResult(ClusterCommands::setQuota));
    row(
        22,
        JudgeQuota.class,
        (out, judge) -> out.number(judge.keyspace()).number(judge.bytes()).flag(judge.isExceeded()),
        in ->
            new JudgeQuota(
                in.number("keyspace", 1, Integer.MAX_VALUE), in.number(), in.flag("exceeded")),
        noResult(ClusterCommands::judgeQuota));
    row(
        29,
        SetCapacity.class,
        (out, set) -> CatalogFields.capacity(set.capacity(), out.text(set.keyspace())),
        in -> new SetCapacity(text(in, "keyspace"), CatalogFields.capacity(in)),
        noResult(ClusterCommands::setCapacity));
    row(
        32,
        RaiseLimits.class,
        (out, raise) ->
            out.text(raise.keyspace()).number(raise.keyBytes()).number(raise.valueBytes()),
        in ->
            new RaiseLimits(
                text(in, "keyspace"),
                in.number("key limit", 0, Integer.MAX_VALUE),
                in.number("value limit", 0, Integer.MAX_VALUE)),
        ClusterCommands::raiseLimits);
  }

  private static void addNodeCommands() {
    row(
        2,
        RegisterNode.class,
        CommandKinds::register,
        CommandKinds::register,
        NodeCommands::register);
    row(
        3,
        AdmitNode.class,
        (out, admit) -> out.text(admit.name()),
        in -> new AdmitNode(text(in, "name")),
        NodeCommands::admit);
    row(
        4,
        DrainNode.class,
        (out, drain) -> out.text(drain.name()).flag(drain.force()),
        in -> new DrainNode(text(in, "name"), in.flag("force")),
        NodeCommands::drain);
    row(
        5,
        RemoveNode.class,
        (out, remove) -> out.text(remove.name()),
        in -> new RemoveNode(text(in, "name")),
        NodeCommands::remove);
    row(
        16,
        SetZone.class,
        (out, set) -> out.text(set.node()).text(set.zone()),
        in -> new SetZone(text(in, "node"), text(in, "zone")),
        noResult(NodeCommands::setZone));
    row(
        17,
        SetLost.class,
        (out, set) -> out.text(set.node()).flag(set.isLost()),
        in -> new SetLost(text(in, "node"), in.flag("lost")),
        noResult((set, draft) -> NodeCommands.setLost(set.node(), set.isLost(), draft)));
    row(
        18,
        SetMaintenance.class,
        (out, set) -> out.text(set.node()).flag(set.isInMaintenance()),
        in -> new SetMaintenance(text(in, "node"), in.flag("maintenance")),
        noResult(NodeCommands::setMaintenance));
  }

  private static void addMoveCommands() {
    row(
        9,
        StartMove.class,
        (out, start) -> CatalogFields.move(start.move(), out),
        in -> new StartMove(CatalogFields.move(in)),
        (start, draft) -> MoveCommands.start(start.move(), draft));
    row(
        10,
        FinishStep.class,
        (out, finish) -> out.number(finish.group()).number(finish.stage().number()),
        in -> new FinishStep(in.number(), CatalogFields.stage(in)),
        MoveCommands::finishStep);
    row(
        11,
        AbandonMove.class,
        (out, abandon) -> out.number(abandon.group()),
        in -> new AbandonMove(in.number()),
        MoveCommands::abandon);
    row(
        19,
        CancelMove.class,
        (out, cancel) -> out.number(cancel.group()),
        in -> new CancelMove(in.number()),
        noResult((cancel, draft) -> MoveCommands.cancel(cancel.group(), draft)));
    row(
        20,
        ResumeMoves.class,
        (out, resume) -> {},
        in -> new ResumeMoves(),
        noResult((resume, draft) -> draft.pinned.clear()));
    row(
        28,
        RecoverGroup.class,
        (out, recover) ->
            texts(recover.lost(), out.number(recover.group()).text(recover.survivor())),
        in -> new RecoverGroup(in.number(), text(in, "survivor"), texts(in, "lost")),
        noResult(MoveCommands::recover));
    row(
        30,
        RecreateGroup.class,
        (out, recreate) ->
            texts(recreate.lost(), out.number(recreate.group()).text(recreate.node())),
        in -> new RecreateGroup(in.number(), text(in, "node"), texts(in, "lost")),
        noResult(MoveCommands::recreate));
  }

  private static void addSplitCommands() {
    row(
        23,
        StartSplit.class,
        (out, start) ->
            shards(out.text(start.pool()), start.children())
                .number(start.baseIndex())
                .number(start.bytes()),
        in -> new StartSplit(text(in, "pool"), shards(in, "children"), in.number(), in.number()),
        noResult(SplitCommands::start));
    row(
        24,
        RenewSplit.class,
        (out, renew) -> out.number(renew.firstChild()),
        in -> new RenewSplit(in.number()),
        SplitCommands::renew);
    row(
        25,
        FinishSplit.class,
        (out, finish) ->
            CatalogFields.numbers(
                finish.boundaries(), out.number(finish.firstChild()).number(finish.attempt())),
        in -> new FinishSplit(in.number(), in.number(), CatalogFields.numbers(in, "boundaries")),
        noResult(SplitCommands::finish));
    row(
        26,
        CancelSplit.class,
        (out, cancel) -> out.text(cancel.pool()),
        in -> new CancelSplit(text(in, "pool")),
        noResult((cancel, draft) -> SplitCommands.cancel(cancel.pool(), draft)));
    row(
        27,
        EndSplit.class,
        (out, end) -> end.stage().write(out.number(end.firstChild())),
        in -> new EndSplit(in.number(), Split.Stage.read(in)),
        noResult(SplitCommands::end));
  }

  private static <C extends CatalogCommand> void row(
      int number,
      Class<C> type,
      BiConsumer<BinaryWriter, C> writer,
      Function<BinaryReader, C> reader,
      ToLongBiFunction<C, CatalogDraft> effect) {
    ENCODINGS.add(number, type, writer, reader);
    EFFECTS.put(type, (command, draft) -> effect.applyAsLong(type.cast(command), draft));
  }

  /** Adds a later encoding for some commands of a class. It must precede the class's row. */
  private static <C extends CatalogCommand> void variant(
      int number,
      Class<C> type,
      Predicate<C> when,
      BiConsumer<BinaryWriter, C> writer,
      Function<BinaryReader, C> reader) {
    ENCODINGS.addIf(number, type, when, writer, reader);
  }

  private static <C> ToLongBiFunction<C, CatalogDraft> noResult(
      BiConsumer<C, CatalogDraft> effect) {
    return (command, draft) -> {
      effect.accept(command, draft);
      return 0;
    };
  }

  private static void bootstrap(BinaryWriter out, Bootstrap bootstrap) {
    out.text(bootstrap.clusterId()).number(bootstrap.nodes().size());
    for (NewNode node : bootstrap.nodes()) {
      out.text(node.name()).number(node.disk()).number(node.featureLevel());
      CatalogFields.endpoints(node.endpoints(), out);
    }
    texts(bootstrap.catalog(), out);
    pool(out, bootstrap.pool());
    keyspace(out, bootstrap.keyspace());
  }

  private static Bootstrap bootstrap(BinaryReader in) {
    return new Bootstrap(
        text(in, "cluster"),
        in.list("nodes", CommandKinds::node),
        texts(in, "catalog"),
        pool(in, PoolMode.RAFT),
        keyspace(in, CreateKeyspace.NO_LIMIT));
  }

  private static void register(BinaryWriter out, RegisterNode node) {
    out.text(node.name()).number(node.incarnation()).number(node.disk());
    CatalogFields.endpoints(node.endpoints(), out.number(node.featureLevel()));
  }

  private static RegisterNode register(BinaryReader in) {
    return new RegisterNode(
        text(in, "name"),
        in.number("incarnation", 0, Integer.MAX_VALUE),
        in.number(),
        level(in),
        CatalogFields.endpoints(in));
  }

  private static BinaryWriter shards(BinaryWriter out, List<List<String>> shards) {
    return out.list(shards, replicas -> texts(replicas, out));
  }

  private static List<List<String>> shards(BinaryReader in, String what) {
    return in.list(what, from -> texts(from, "replicas"));
  }

  private static NewNode node(BinaryReader in) {
    return new NewNode(text(in, "name"), in.number(), level(in), CatalogFields.endpoints(in));
  }

  private static int level(BinaryReader in) {
    return in.number("feature level", 0, Integer.MAX_VALUE);
  }

  private static void pool(BinaryWriter out, CreatePool create) {
    shards(out.text(create.name()).text(create.engine()), create.shards());
  }

  private static CreatePool pool(BinaryReader in, PoolMode mode) {
    return new CreatePool(text(in, "pool"), text(in, "engine"), shards(in, "shards"), mode);
  }

  private static CreatePool poolOfCopies(BinaryReader in) {
    int copies = in.number("replicas", Placement.MAX_COPIES, Placement.MAX_COPIES);
    CreatePool pool = pool(in, PoolMode.RAFT);
    return new CreatePool(pool.name(), pool.engine(), pool.shards(), pool.mode(), copies);
  }

  private static void keyspace(BinaryWriter out, CreateKeyspace create) {
    out.text(create.name()).text(create.pool()).text(create.rule().toString());
    out.number(create.keyLimitBytes()).number(create.valueLimitBytes());
  }

  private static CreateKeyspace keyspace(BinaryReader in, int maxKeyspaces) {
    return new CreateKeyspace(
        text(in, "keyspace"),
        text(in, "pool"),
        CatalogFields.rule(in),
        in.number("key limit", 0, Integer.MAX_VALUE),
        in.number("value limit", 0, Integer.MAX_VALUE),
        maxKeyspaces);
  }
}
