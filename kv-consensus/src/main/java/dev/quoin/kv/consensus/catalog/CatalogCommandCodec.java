package dev.quoin.kv.consensus.catalog;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.consensus.catalog.CatalogCommand.AbandonMove;
import dev.quoin.kv.consensus.catalog.CatalogCommand.AdmitNode;
import dev.quoin.kv.consensus.catalog.CatalogCommand.Bootstrap;
import dev.quoin.kv.consensus.catalog.CatalogCommand.CreateKeyspace;
import dev.quoin.kv.consensus.catalog.CatalogCommand.CreatePool;
import dev.quoin.kv.consensus.catalog.CatalogCommand.DrainNode;
import dev.quoin.kv.consensus.catalog.CatalogCommand.DropKeyspace;
import dev.quoin.kv.consensus.catalog.CatalogCommand.FinishStep;
import dev.quoin.kv.consensus.catalog.CatalogCommand.NewNode;
import dev.quoin.kv.consensus.catalog.CatalogCommand.RaiseFeatureLevel;
import dev.quoin.kv.consensus.catalog.CatalogCommand.RegisterNode;
import dev.quoin.kv.consensus.catalog.CatalogCommand.RemoveNode;
import dev.quoin.kv.consensus.catalog.CatalogCommand.StartMove;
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
    }
    return out.finish();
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
          default -> throw in.malformed("kind: " + kind + " (expected: 1 to 14)");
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
