package dev.quoin.kv.core;

import static dev.quoin.kv.Bytes.utf8;
import static dev.quoin.kv.core.ServedStore.delete;
import static dev.quoin.kv.core.ServedStore.put;
import static dev.quoin.kv.core.ServedStore.putIfAbsent;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.kv.Batch;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.Entry;
import dev.quoin.kv.KeyRange;
import dev.quoin.kv.KvException;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.Scan;
import dev.quoin.kv.Version;
import dev.quoin.kv.core.session.SessionListener;
import dev.quoin.kv.core.session.SessionOptions;
import dev.quoin.kv.spi.event.StorageListener;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.RequestContext;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.spi.runtime.Platform;
import dev.quoin.kv.tck.Seeds;
import dev.quoin.kv.tck.fault.CrashableFiles;
import dev.quoin.kv.tck.reference.ReferenceEngine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Compares sessions that write, retry and acknowledge across restarts and kills with a model: a
 * sorted map and the list of all responses.
 */
class SessionModelTest {
  private static final int STEPS = 1500;
  private static final int WINDOW = 1024;

  private static final class Client {
    final long session;
    final List<Request> requests = new ArrayList<>();
    final List<Response> responses = new ArrayList<>();
    int acknowledged;

    /** The last acknowledgement that was sent to the node. */
    int sentAcknowledgement;

    Client(long session) {
      this.session = session;
    }
  }

  private final TreeMap<Bytes, Version> model = new TreeMap<>();
  private final List<Client> clients = new ArrayList<>();
  private SplittableRandom random = new SplittableRandom(0);
  private CrashableFiles files = new CrashableFiles();
  private EmbeddedKv kv;
  private StoreService service;

  @Test
  void writesRetriedAtRandomAcrossStoreRestartsReturnTheirOriginalResponses() {
    long first = Seeds.next("sessions");
    for (int round = 0; round < 4; round++) {
      long seed = first + round;
      try {
        run(seed);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
  }

  private void run(long seed) {
    random = new SplittableRandom(seed);
    files = new CrashableFiles();
    model.clear();
    clients.clear();
    open();
    for (long session = 1; session <= 3; session++) {
      clients.add(new Client(-session));
      service.execute(plain(), new Request.OpenSession(-session));
    }
    for (int i = 0; i < STEPS; i++) {
      step(clients.get(random.nextInt(clients.size())));
      if (i % 100 == 0) {
        assertThat(contents()).isEqualTo(model);
      }
    }
    service.close();
    kv.close();
  }

  private void open() {
    Platform platform = Platform.system().withFiles(files);
    kv =
        EmbeddedKv.open(
            ReferenceEngine.open(Path.of("/store"), platform, StorageListener.NONE),
            EmbeddedOptions.defaults().platform(platform));
    service = StoreService.open(kv, SessionOptions.defaults(), SessionListener.NONE);
  }

  private static RequestContext plain() {
    return RequestContext.until(System.nanoTime() + Duration.ofMinutes(1).toNanos());
  }

  private void step(Client client) {
    int known = client.requests.size();
    switch (random.nextInt(10)) {
      case 0, 1, 2 -> {
        if (known > 0) {
          retry(client, random.nextInt(known));
        }
      }
      case 3 -> {
        // Acknowledge rarely, so that the window sometimes fills up and wraps.
        if (random.nextInt(20) == 0) {
          client.acknowledged = Math.max(client.acknowledged, random.nextInt(known + 1));
        }
      }
      case 4 -> {
        if (random.nextInt(10) == 0) {
          restart();
        }
      }
      default -> write(client);
    }
  }

  private void restart() {
    if (random.nextBoolean()) {
      service.close();
      kv.close();
    } else {
      files = files.afterKill();
      service.close();
    }
    open();
  }

  private void retry(Client client, int index) {
    RequestContext context = plain().withSession(client.session, index + 1, 0);
    Request request = client.requests.get(index);
    if (index < client.sentAcknowledgement) {
      assertThatThrownBy(() -> service.execute(context, request))
          .satisfies(e -> assertThat(((KvException) e).outcome()).isEqualTo(Outcome.IN_DOUBT));
    } else {
      assertThat(service.execute(context, request))
          .as("write %d of session %d", index + 1, client.session)
          .isEqualTo(client.responses.get(index));
    }
  }

  private void write(Client client) {
    int done = client.requests.size();
    if (done - client.acknowledged >= WINDOW) {
      return;
    }
    Request request = request();
    RequestContext context = plain().withSession(client.session, done + 1, client.acknowledged);
    Response response = service.execute(context, request);
    expect(request, response);
    client.requests.add(request);
    client.responses.add(response);
    client.sentAcknowledgement = client.acknowledged;
  }

  private Bytes key() {
    return utf8("k" + random.nextInt(20));
  }

  private Request request() {
    Bytes key = key();
    return switch (random.nextInt(8)) {
      case 0, 1 -> putIfAbsent(key.toUtf8(), "v");
      case 2, 3 -> delete(key.toUtf8());
      case 4 ->
          new Request.Batch(
              "k", Batch.builder().put(key, utf8("b")).delete(key()).put(key(), utf8("c")).build());
      case 5 -> new Request.DeleteRange("k", KeyRange.of(key, key()));
      default -> put(key.toUtf8(), "v" + random.nextInt(100));
    };
  }

  /** Checks the response to a first attempt, and applies the request to the model. */
  private void expect(Request request, Response response) {
    if (request instanceof Request.Put put) {
      Version current = model.get(put.key());
      if (put.options().mustBeAbsent() && current != null) {
        assertThat(response).isEqualTo(new Response.ConditionFailed(current));
      } else {
        model.put(put.key(), ((Response.Written) response).version());
      }
    } else if (request instanceof Request.Delete delete) {
      assertThat(response)
          .isEqualTo(new Response.Counted(model.remove(delete.key()) == null ? 0 : 1));
    } else if (request instanceof Request.Batch batch) {
      for (Batch.Write write : batch.batch().writes()) {
        if (write instanceof Batch.Put) {
          model.put(write.key(), ((Response.Written) response).version());
        } else {
          model.remove(write.key());
        }
      }
    } else if (request instanceof Request.DeleteRange range) {
      int before = model.size();
      model.keySet().removeIf(range.range()::contains);
      assertThat(response).isEqualTo(new Response.Removed(before - model.size(), false));
    }
  }

  private Map<Bytes, Version> contents() {
    Map<Bytes, Version> contents = new TreeMap<>();
    for (Entry entry : kv.keyspace("k").scan(Scan.all()).entries()) {
      contents.put(entry.key(), entry.version());
    }
    return contents;
  }
}
