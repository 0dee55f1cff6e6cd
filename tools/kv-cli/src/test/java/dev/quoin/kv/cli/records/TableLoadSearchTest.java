package dev.quoin.kv.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.kv.Codec;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.cli.CommandLineFixture;
import dev.quoin.kv.cli.CommandLineFixture.Answer;
import dev.quoin.kv.cli.TestNodes;
import dev.quoin.kv.client.KvClient;
import dev.quoin.kv.records.Index;
import dev.quoin.kv.records.RecordStore;
import dev.quoin.kv.records.Row;
import dev.quoin.kv.records.Table;
import dev.quoin.kv.server.Node;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.internal.search.SeedSearch;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Loads dumps in any order into a node, beside an application that looks rows up. Some loads stop
 * halfway, and some of those are continued.
 */
@Tag("integration")
class TableLoadSearchTest {
  private static final int ROWS = 1_300;
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final Pattern ACKNOWLEDGED = Pattern.compile("acknowledged (\\d+)");
  private static final Index<String, String> MAIL = Index.unique("mail", String.class, it -> it);
  private static final Index<String, Integer> SIZE =
      Index.of("size", Integer.class, String::length);

  private enum Order {
    DUMPED,
    ONLY_ROWS,
    SORTED,
    REVERSED,
    SHUFFLED,
    FOLLOWED_BY_OTHER_ROWS;

    boolean mixesEntries() {
      return this == SORTED || this == REVERSED || this == SHUFFLED;
    }
  }

  private enum End {
    WHOLE,
    KILLED,
    REFUSED,
    CUT
  }

  @TempDir Path directory;
  private Node node;
  private KvClient client;
  private List<String> dump;
  private List<String> otherRows;

  @BeforeEach
  void start() throws IOException {
    node = TestNodes.standalone(directory.resolve("node"));
    client = TestNodes.client(node);
    dump = dumpOf("source", "u");
    otherRows = dumpOf("other", "other").subList(0, ROWS);
  }

  @AfterEach
  void stop() {
    client.close();
    node.close();
  }

  @Test
  void everyIndexIsCompleteOrUnbuiltAfterAnyLoad() {
    Random random = new Random(Seeds.next("loads"));
    for (Order order : Order.values()) {
      for (End end : End.values()) {
        run(random, order, end);
      }
    }
  }

  @SeedSearch(seeds = 100)
  void everyIndexIsCompleteOrUnbuiltAfterARandomLoad(long seed) {
    Random random = new Random(seed);
    run(
        random,
        Order.values()[random.nextInt(Order.values().length)],
        End.values()[random.nextInt(End.values().length)]);
  }

  private void run(Random random, Order order, End end) {
    String keyspace = order + "-" + end;
    Table<Long, String> users = users(keyspace);
    List<String> lines = arrange(order, random);
    int stop = end == End.WHOLE ? lines.size() : random.nextInt(lines.size());
    List<String> first = new ArrayList<>(lines.subList(0, stop));
    // In a file without the list, nothing tells an entry from a key of the application's own.
    if (end == End.CUT && !first.contains(dump.get(ROWS)) && order.mixesEntries()) {
      first.add(dump.get(ROWS));
    }
    if (end == End.REFUSED) {
      first.add("no JSON");
    }

    Answer answer = load(keyspace, new Feed(first, end == End.KILLED, users, random), 0);

    assertThat(answer.code() == 0).as(answer.err()).isEqualTo(end == End.WHOLE || end == End.CUT);
    // A cut file's load has finished, so its table is in use once a lookup has built its indexes.
    if (end == End.CUT || random.nextBoolean()) {
      assertIndexed(users, keyspace);
    }
    if (end == End.KILLED || end == End.REFUSED) {
      long skip = random.nextBoolean() ? 0 : acknowledged(answer);
      Answer rest = load(keyspace, new Feed(lines, false, users, random), skip);
      assertThat(rest.code()).as(rest.err()).isZero();
    }
    assertIndexed(users, keyspace);
    if (end != End.CUT) {
      assertThat(users.count()).isEqualTo(ROWS);
      assertThat(users.get(7L)).contains(order == Order.FOLLOWED_BY_OTHER_ROWS ? "other7" : "u7");
    }
    users.insert(-1L, "later");
  }

  private List<String> arrange(Order order, Random random) {
    List<String> lines = new ArrayList<>(order == Order.ONLY_ROWS ? dump.subList(0, ROWS) : dump);
    switch (order) {
      case DUMPED, ONLY_ROWS -> {}
      case SORTED -> Collections.sort(lines);
      case REVERSED -> Collections.reverse(lines);
      case SHUFFLED -> Collections.shuffle(lines, random);
      case FOLLOWED_BY_OTHER_ROWS -> lines.addAll(otherRows);
    }
    return lines;
  }

  private static void assertIndexed(Table<Long, String> users, String what) {
    users.awaitIndexes(LONG);
    assertThat(users.verify()).as(what).isEmpty();
    assertThat(users.by(MAIL).all().count()).as(what).isEqualTo(users.count());
    assertThat(users.by(SIZE).all().count()).as(what).isEqualTo(users.count());
  }

  private Answer load(String keyspace, Feed input, long skip) {
    return new CommandLineFixture()
        .withInput(input)
        .run("load", "-", "--format", "json", "--skip", skip, target(keyspace));
  }

  private static long acknowledged(Answer answer) {
    return Long.parseLong(ACKNOWLEDGED.matcher(answer.err()).results().toList().getLast().group(1));
  }

  private Object[] target(String keyspace) {
    return new Object[] {"--keyspace", keyspace, "--endpoints", node.endpoints().get("main")};
  }

  private Table<Long, String> users(String keyspace) {
    return RecordStore.of(client, keyspace, "shop")
        .table("users", Long.class, Codec.utf8(), MAIL, SIZE);
  }

  private List<String> dumpOf(String keyspace, String prefix) throws IOException {
    users(keyspace)
        .insertAll(LongStream.range(0, ROWS).mapToObj(id -> new Row<>(id, prefix + id)).toList());
    Path file = directory.resolve(keyspace + ".jsonl");
    new CommandLineFixture().succeed("dump", file, target(keyspace));
    return Files.readAllLines(file);
  }

  /** Gives a load its lines, and lets the application read at random points between them. */
  private static final class Feed extends InputStream {
    private final byte[] text;
    private final boolean isKilled;
    private final Table<Long, String> users;
    private final Random random;
    private int position;
    private int nextLookup;

    Feed(List<String> lines, boolean isKilled, Table<Long, String> users, Random random) {
      this.text = (String.join("\n", lines) + "\n").getBytes(UTF_8);
      this.isKilled = isKilled;
      this.users = users;
      this.random = random;
      this.nextLookup = random.nextInt(2 * text.length);
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      if (position >= nextLookup) {
        nextLookup = position + random.nextInt(text.length);
        lookUp();
      }
      if (position == text.length) {
        if (isKilled) {
          throw new IOException("the load ends here");
        }
        return -1;
      }
      int count = Math.min(Math.min(length, 4_096), text.length - position);
      System.arraycopy(text, position, into, offset, count);
      position += count;
      return count;
    }

    /** The load waits for its input meanwhile, so no row changes. */
    private void lookUp() {
      if (random.nextBoolean()) {
        users.awaitIndexes(LONG);
      }
      List<Row<Long, String>> rows = users.stream().toList();
      for (int i = 0; i < Math.min(rows.size(), 5); i++) {
        Row<Long, String> row = rows.get(random.nextInt(rows.size()));
        try {
          assertThat(users.by(MAIL).find(row.value())).contains(row);
        } catch (KvException building) {
          assertThat(building.code()).isEqualTo(ErrorCode.UNAVAILABLE);
        }
      }
    }
  }
}
