package dev.quoin.kv.cluster.apply;

import dev.quoin.kv.Bytes;
import dev.quoin.kv.Capacity;
import dev.quoin.kv.cluster.catalog.CatalogCommand;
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
import dev.quoin.kv.cluster.catalog.CatalogState;
import dev.quoin.kv.cluster.catalog.Split;
import dev.quoin.kv.cluster.placement.Move;
import dev.quoin.kv.spi.message.Feature;
import dev.quoin.kv.spi.routing.PoolMode;
import dev.quoin.kv.spi.routing.RouteRule;
import dev.quoin.kv.spi.transport.Endpoint;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Generates the catalog's log. It reads a replica, so that many commands are accepted. */
final class CatalogLog implements Supplier<Bytes> {
  private final Choices choices;
  private final CatalogMachine replica;
  private final Supplier<CatalogCommand> commands;
  private final List<Bytes> sent = new ArrayList<>();

  CatalogLog(Choices choices, CatalogMachine replica) {
    this.choices = choices;
    this.replica = replica;
    this.commands =
        choices.weighted(
            List.of(
                () -> new RaiseFeatureLevel(level()),
                () ->
                    new RegisterNode(
                        node(),
                        choices.below(3),
                        choices.orEdge(1 + choices.below(2)),
                        level(),
                        endpoints()),
                () -> new AdmitNode(node()),
                () -> new DrainNode(node(), choices.oneIn(2)),
                () -> new RemoveNode(node()),
                () ->
                    new CreatePool(
                        pool(),
                        "mmap",
                        shards(choices.below(3)),
                        choices.oneOf(PoolMode.values()),
                        choices.oneOf(3, 5)),
                () ->
                    new CreateKeyspace(
                        keyspace(),
                        pool(),
                        choices.oneOf(RouteRule.tag(), RouteRule.single()),
                        480,
                        1 << 20,
                        choices.oneOf(2, CreateKeyspace.NO_LIMIT)),
                () -> new DropKeyspace(keyspace()),
                () ->
                    new RaiseLimits(
                        keyspace(), choices.oneOf(1, 480, 481, 4096), choices.oneOf(1, 16 << 20)),
                () -> new StartMove(move()),
                () -> new FinishStep(movingGroup(), choices.oneOf(CatalogState.Stage.values())),
                () -> new AbandonMove(movingGroup()),
                () -> new CancelMove(movingGroup()),
                ResumeMoves::new,
                () -> new SetZone(node(), choices.oneOf("", "east", "west", "z".repeat(255))),
                () -> new SetLost(node(), choices.oneIn(3)),
                () -> new SetMaintenance(node(), choices.oneIn(2)),
                () -> new SetQuota(keyspace(), choices.orEdge(choices.below(3))),
                () ->
                    new SetCapacity(
                        keyspace(), choices.oneOf(Capacity.UNLIMITED, Capacity.ofEntries(1))),
                () -> new JudgeQuota(choices.keyspace(), choices.below(3), choices.oneIn(2)),
                () ->
                    new StartSplit(
                        pool(),
                        shards(choices.oneOf(2, 4)),
                        choices.orEdge(100),
                        choices.orEdge(0)),
                () -> new RenewSplit(split().firstChild()),
                this::finishSplit,
                () -> new CancelSplit(pool()),
                () -> new EndSplit(split().firstChild(), split().stage()),
                () -> new RecoverGroup(group(), node(), choices.upTo(1, this::node)),
                () -> new RecreateGroup(group(), node(), choices.upTo(1, this::node))));
  }

  @Override
  public Bytes get() {
    Bytes fresh =
        (choices.oneIn(state().isBootstrapped() ? 100 : 2) ? bootstrap() : commands.get()).encode();
    Bytes next =
        choices.oneIn(6)
            ? choices.from(sent, fresh)
            : choices.oneIn(4) ? choices.mutated(fresh, CatalogCommand::decode).encode() : fresh;
    sent.add(next);
    return next;
  }

  private CatalogState state() {
    return replica.catalog.state();
  }

  private CatalogCommand bootstrap() {
    int level = level();
    List<NewNode> nodes =
        IntStream.rangeClosed(1, 1 + choices.below(5))
            .mapToObj(i -> new NewNode("n" + i, 1, level, endpoints()))
            .toList();
    List<String> ids = nodes.stream().limit(3).map(node -> node.name() + "#1").toList();
    return new Bootstrap(
        "cluster",
        nodes,
        ids,
        new CreatePool("main", "mmap", List.of(ids)),
        new CreateKeyspace("default", "main", RouteRule.tag(), 480, 1 << 20));
  }

  private CatalogCommand finishSplit() {
    Split split = split();
    Map<Long, Long> boundaries = new TreeMap<>();
    Stream.concat(split.parents().stream(), split.children().stream())
        .forEach(group -> boundaries.put(group, choices.orEdge(1)));
    return new FinishSplit(split.firstChild(), split.attempt(), boundaries);
  }

  private Split split() {
    return choices.from(
        state().lineage().splits(),
        new Split("main", List.of(1L), 2, 100, 0, Split.Stage.COPYING, 1, 0, Map.of()));
  }

  private Move move() {
    String add = choices.from(state().usable(), "n1#1");
    String remove = node() + "#1";
    return add.equals(remove)
        ? new Move(group(), null, remove)
        : new Move(group(), add, choices.oneIn(3) ? null : remove);
  }

  private List<List<String>> shards(int count) {
    return Collections.nCopies(
        count, state().usable().stream().limit(1 + choices.below(3)).toList());
  }

  private long group() {
    return choices.from(state().groups().keySet(), 1L);
  }

  private long movingGroup() {
    return choices.from(state().moves().keySet(), group());
  }

  private int level() {
    return choices.oneIn(8) ? 1 + choices.below(Feature.LATEST_LEVEL) : Feature.LATEST_LEVEL;
  }

  private String node() {
    return "n" + (1 + choices.below(5));
  }

  private String pool() {
    return choices.oneOf("main", "main", "other", CatalogState.CATALOG_POOL);
  }

  private String keyspace() {
    return choices.oneOf("default", "orders", "k".repeat(64));
  }

  private Map<String, Endpoint> endpoints() {
    return Map.of("peer", new Endpoint("localhost", 1 + choices.below(60_000)));
  }
}
