package dev.quoin.kv.consensus.catalog;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.consensus.catalog.CatalogCommand.AbandonMove;
import dev.quoin.kv.consensus.catalog.CatalogCommand.AdmitNode;
import dev.quoin.kv.consensus.catalog.CatalogCommand.Bootstrap;
import dev.quoin.kv.consensus.catalog.CatalogCommand.CancelMove;
import dev.quoin.kv.consensus.catalog.CatalogCommand.CancelSplit;
import dev.quoin.kv.consensus.catalog.CatalogCommand.CreateKeyspace;
import dev.quoin.kv.consensus.catalog.CatalogCommand.CreatePool;
import dev.quoin.kv.consensus.catalog.CatalogCommand.DrainNode;
import dev.quoin.kv.consensus.catalog.CatalogCommand.DropKeyspace;
import dev.quoin.kv.consensus.catalog.CatalogCommand.Elastic;
import dev.quoin.kv.consensus.catalog.CatalogCommand.EndSplit;
import dev.quoin.kv.consensus.catalog.CatalogCommand.FinishSplit;
import dev.quoin.kv.consensus.catalog.CatalogCommand.FinishStep;
import dev.quoin.kv.consensus.catalog.CatalogCommand.JudgeQuota;
import dev.quoin.kv.consensus.catalog.CatalogCommand.NewNode;
import dev.quoin.kv.consensus.catalog.CatalogCommand.RaiseFeatureLevel;
import dev.quoin.kv.consensus.catalog.CatalogCommand.RecoverGroup;
import dev.quoin.kv.consensus.catalog.CatalogCommand.RecreateGroup;
import dev.quoin.kv.consensus.catalog.CatalogCommand.RegisterNode;
import dev.quoin.kv.consensus.catalog.CatalogCommand.RemoveNode;
import dev.quoin.kv.consensus.catalog.CatalogCommand.RenewSplit;
import dev.quoin.kv.consensus.catalog.CatalogCommand.ResumeMoves;
import dev.quoin.kv.consensus.catalog.CatalogCommand.SetCapacity;
import dev.quoin.kv.consensus.catalog.CatalogCommand.SetLost;
import dev.quoin.kv.consensus.catalog.CatalogCommand.SetMaintenance;
import dev.quoin.kv.consensus.catalog.CatalogCommand.SetQuota;
import dev.quoin.kv.consensus.catalog.CatalogCommand.SetZone;
import dev.quoin.kv.consensus.catalog.CatalogCommand.StartMove;
import dev.quoin.kv.consensus.catalog.CatalogCommand.StartSplit;
import dev.quoin.kv.consensus.placement.Placement;
import dev.quoin.kv.spi.codec.BinaryReader;
import dev.quoin.kv.spi.codec.BinaryWriter;
import dev.quoin.kv.spi.routing.PoolMode;

/**
 * Encodes a command as a format byte, a kind byte, and the record's fields in order, written by
 * {@link BinaryWriter}. Kind numbers are never reused. Each command has exactly one encoding.
 */
final class CatalogCommandCodec {
  private static final int FORMAT = 1;
  private static final int BOOTSTRAP = 1;
  private static final int REGISTER_NODE = 2;
  private static final int ADMIT_NODE = 3;
  private static final int DRAIN_NODE = 4;
  private static final int REMOVE_NODE = 5;
  private static final int CREATE_POOL = 6;
  private static final int CREATE_KEYSPACE = 7;
  private static final int DROP_KEYSPACE = 8;
  private static final int START_MOVE = 9;
  private static final int FINISH_STEP = 10;
  private static final int ABANDON_MOVE = 11;
  private static final int RAISE_FEATURE_LEVEL = 12;
  private static final int CREATE_EVENTUAL_POOL = 13;
  private static final int CREATE_KEYSPACE_WITHIN = 14;
  private static final int CREATE_POOL_OF_COPIES = 15;
  private static final int SET_ZONE = 16;
  private static final int SET_LOST = 17;
  private static final int SET_MAINTENANCE = 18;
  private static final int CANCEL_MOVE = 19;
  private static final int RESUME_MOVES = 20;
  private static final int SET_QUOTA = 21;
  private static final int JUDGE_QUOTA = 22;
  private static final int START_SPLIT = 23;
  private static final int RENEW_SPLIT = 24;
  private static final int FINISH_SPLIT = 25;
  private static final int CANCEL_SPLIT = 26;
  private static final int END_SPLIT = 27;
  private static final int RECOVER_GROUP = 28;
  private static final int SET_CAPACITY = 29;
  private static final int RECREATE_GROUP = 30;

  private CatalogCommandCodec() {}

  static Bytes encode(CatalogCommand command) {
    BinaryWriter out = new BinaryWriter().octet(FORMAT);
    if (command instanceof Bootstrap bootstrap) {
      out.octet(BOOTSTRAP).text(bootstrap.clusterId()).number(bootstrap.nodes().size());
      for (NewNode node : bootstrap.nodes()) {
        out.text(node.name()).number(node.disk()).number(node.featureLevel());
        CatalogFields.endpoints(node.endpoints(), out);
      }
      CatalogFields.texts(bootstrap.catalog(), out);
      pool(bootstrap.pool(), out);
      keyspace(bootstrap.keyspace(), out);
    } else if (command instanceof RegisterNode node) {
      out.octet(REGISTER_NODE).text(node.name()).number(node.incarnation()).number(node.disk());
      CatalogFields.endpoints(node.endpoints(), out.number(node.featureLevel()));
    } else if (command instanceof AdmitNode admit) {
      out.octet(ADMIT_NODE).text(admit.name());
    } else if (command instanceof DrainNode drain) {
      out.octet(DRAIN_NODE).text(drain.name()).flag(drain.force());
    } else if (command instanceof RemoveNode remove) {
      out.octet(REMOVE_NODE).text(remove.name());
    } else if (command instanceof CreatePool create && create.copies() != Placement.COPIES) {
      pool(create, out.octet(CREATE_POOL_OF_COPIES).number(create.copies()));
    } else if (command instanceof CreatePool create) {
      boolean isEventual = create.mode() == PoolMode.EVENTUAL;
      pool(create, out.octet(isEventual ? CREATE_EVENTUAL_POOL : CREATE_POOL));
    } else if (command instanceof CreateKeyspace create) {
      keyspace(
          create,
          create.maxKeyspaces() == CreateKeyspace.NO_LIMIT
              ? out.octet(CREATE_KEYSPACE)
              : out.octet(CREATE_KEYSPACE_WITHIN).number(create.maxKeyspaces()));
    } else if (command instanceof DropKeyspace drop) {
      out.octet(DROP_KEYSPACE).text(drop.name());
    } else if (command instanceof StartMove start) {
      CatalogFields.move(start.move(), out.octet(START_MOVE));
    } else if (command instanceof FinishStep finish) {
      out.octet(FINISH_STEP).number(finish.group()).number(finish.stage().number());
    } else if (command instanceof AbandonMove abandon) {
      out.octet(ABANDON_MOVE).number(abandon.group());
    } else if (command instanceof RaiseFeatureLevel raise) {
      out.octet(RAISE_FEATURE_LEVEL).number(raise.level());
    } else {
      encode((Elastic) command, out);
    }
    return out.finish();
  }

  private static void encode(Elastic command, BinaryWriter out) {
    if (command instanceof SetZone set) {
      out.octet(SET_ZONE).text(set.node()).text(set.zone());
    } else if (command instanceof SetLost set) {
      out.octet(SET_LOST).text(set.node()).flag(set.isLost());
    } else if (command instanceof SetMaintenance set) {
      out.octet(SET_MAINTENANCE).text(set.node()).flag(set.isInMaintenance());
    } else if (command instanceof CancelMove cancel) {
      out.octet(CANCEL_MOVE).number(cancel.group());
    } else if (command instanceof ResumeMoves) {
      out.octet(RESUME_MOVES);
    } else if (command instanceof SetQuota set) {
      out.octet(SET_QUOTA).text(set.keyspace()).number(set.bytes());
    } else if (command instanceof SetCapacity set) {
      CatalogFields.capacity(set.capacity(), out.octet(SET_CAPACITY).text(set.keyspace()));
    } else if (command instanceof JudgeQuota judge) {
      out.octet(JUDGE_QUOTA)
          .number(judge.keyspace())
          .number(judge.bytes())
          .flag(judge.isExceeded());
    } else if (command instanceof StartSplit start) {
      out.octet(START_SPLIT)
          .text(start.pool())
          .list(start.children(), replicas -> CatalogFields.texts(replicas, out));
      out.number(start.baseIndex()).number(start.bytes());
    } else if (command instanceof RenewSplit renew) {
      out.octet(RENEW_SPLIT).number(renew.firstChild());
    } else if (command instanceof FinishSplit finish) {
      CatalogFields.numbers(
          finish.boundaries(),
          out.octet(FINISH_SPLIT).number(finish.firstChild()).number(finish.attempt()));
    } else if (command instanceof CancelSplit cancel) {
      out.octet(CANCEL_SPLIT).text(cancel.pool());
    } else if (command instanceof EndSplit end) {
      end.stage().write(out.octet(END_SPLIT).number(end.firstChild()));
    } else if (command instanceof RecoverGroup recover) {
      CatalogFields.texts(
          recover.lost(),
          out.octet(RECOVER_GROUP).number(recover.group()).text(recover.survivor()));
    } else if (command instanceof RecreateGroup recreate) {
      CatalogFields.texts(
          recreate.lost(),
          out.octet(RECREATE_GROUP).number(recreate.group()).text(recreate.node()));
    }
  }

  static CatalogCommand decode(Bytes input) {
    BinaryReader in = new BinaryReader(input, "catalog command");
    in.format(FORMAT);
    int kind = in.octet();
    CatalogCommand command =
        switch (kind) {
          case BOOTSTRAP ->
              new Bootstrap(
                  CatalogFields.text(in, "cluster"),
                  in.list("nodes", CatalogCommandCodec::node),
                  CatalogFields.texts(in, "catalog"),
                  pool(in, PoolMode.RAFT),
                  keyspace(in, CreateKeyspace.NO_LIMIT));
          case REGISTER_NODE ->
              new RegisterNode(
                  CatalogFields.text(in, "name"),
                  in.number("incarnation", 0, Integer.MAX_VALUE),
                  in.number(),
                  level(in),
                  CatalogFields.endpoints(in));
          case ADMIT_NODE -> new AdmitNode(CatalogFields.text(in, "name"));
          case DRAIN_NODE -> new DrainNode(CatalogFields.text(in, "name"), in.flag("force"));
          case REMOVE_NODE -> new RemoveNode(CatalogFields.text(in, "name"));
          case CREATE_POOL -> pool(in, PoolMode.RAFT);
          case CREATE_EVENTUAL_POOL -> pool(in, PoolMode.EVENTUAL);
          case CREATE_KEYSPACE -> keyspace(in, CreateKeyspace.NO_LIMIT);
          case CREATE_KEYSPACE_WITHIN ->
              keyspace(in, in.number("limit", 0, CreateKeyspace.NO_LIMIT - 1));
          case DROP_KEYSPACE -> new DropKeyspace(CatalogFields.text(in, "name"));
          case START_MOVE -> new StartMove(CatalogFields.move(in));
          case FINISH_STEP -> new FinishStep(in.number(), CatalogFields.stage(in));
          case ABANDON_MOVE -> new AbandonMove(in.number());
          case RAISE_FEATURE_LEVEL -> new RaiseFeatureLevel(level(in));
          case CREATE_POOL_OF_COPIES -> poolOfCopies(in);
          case SET_ZONE ->
              new SetZone(CatalogFields.text(in, "node"), CatalogFields.text(in, "zone"));
          case SET_LOST -> new SetLost(CatalogFields.text(in, "node"), in.flag("lost"));
          case SET_MAINTENANCE ->
              new SetMaintenance(CatalogFields.text(in, "node"), in.flag("maintenance"));
          case CANCEL_MOVE -> new CancelMove(in.number());
          case RESUME_MOVES -> new ResumeMoves();
          case SET_QUOTA -> new SetQuota(CatalogFields.text(in, "keyspace"), in.number());
          case SET_CAPACITY ->
              new SetCapacity(CatalogFields.text(in, "keyspace"), CatalogFields.capacity(in));
          case JUDGE_QUOTA ->
              new JudgeQuota(
                  in.number("keyspace", 1, Integer.MAX_VALUE), in.number(), in.flag("exceeded"));
          case START_SPLIT ->
              new StartSplit(
                  CatalogFields.text(in, "pool"),
                  in.list("children", from -> CatalogFields.texts(from, "replicas")),
                  in.number(),
                  in.number());
          case RENEW_SPLIT -> new RenewSplit(in.number());
          case FINISH_SPLIT ->
              new FinishSplit(in.number(), in.number(), CatalogFields.numbers(in, "boundaries"));
          case CANCEL_SPLIT -> new CancelSplit(CatalogFields.text(in, "pool"));
          case END_SPLIT -> new EndSplit(in.number(), Split.Stage.read(in));
          case RECOVER_GROUP ->
              new RecoverGroup(
                  in.number(), CatalogFields.text(in, "survivor"), CatalogFields.texts(in, "lost"));
          case RECREATE_GROUP ->
              new RecreateGroup(
                  in.number(), CatalogFields.text(in, "node"), CatalogFields.texts(in, "lost"));
          default -> throw in.malformed("kind: " + kind + " (expected: 1 to 30)");
        };
    in.end();
    return command;
  }

  private static NewNode node(BinaryReader in) {
    return new NewNode(
        CatalogFields.text(in, "name"), in.number(), level(in), CatalogFields.endpoints(in));
  }

  private static int level(BinaryReader in) {
    return in.number("feature level", 0, Integer.MAX_VALUE);
  }

  private static void pool(CreatePool create, BinaryWriter out) {
    out.text(create.name()).text(create.engine()).number(create.shards().size());
    create.shards().forEach(replicas -> CatalogFields.texts(replicas, out));
  }

  private static CreatePool pool(BinaryReader in, PoolMode mode) {
    return new CreatePool(
        CatalogFields.text(in, "pool"),
        CatalogFields.text(in, "engine"),
        in.list("shards", from -> CatalogFields.texts(from, "replicas")),
        mode);
  }

  private static CreatePool poolOfCopies(BinaryReader in) {
    int copies = in.number("replicas", Placement.MAX_COPIES, Placement.MAX_COPIES);
    CreatePool pool = pool(in, PoolMode.RAFT);
    return new CreatePool(pool.name(), pool.engine(), pool.shards(), pool.mode(), copies);
  }

  private static void keyspace(CreateKeyspace create, BinaryWriter out) {
    out.text(create.name()).text(create.pool()).text(create.rule().toString());
    out.number(create.keyLimitBytes()).number(create.valueLimitBytes());
  }

  private static CreateKeyspace keyspace(BinaryReader in, int maxKeyspaces) {
    return new CreateKeyspace(
        CatalogFields.text(in, "keyspace"),
        CatalogFields.text(in, "pool"),
        CatalogFields.rule(in),
        in.number("key limit", 0, Integer.MAX_VALUE),
        in.number("value limit", 0, Integer.MAX_VALUE),
        maxKeyspaces);
  }
}
