package dev.quoin.kv.client.call;

import dev.quoin.kv.client.Verb;
import dev.quoin.kv.spi.message.Request;

/** Maps each request to the {@link Verb} that listeners see. */
public final class Verbs {
  private Verbs() {}

  public static Verb of(Request request) {
    return switch (request.type()) {
      case PING, GET_OVERVIEW -> Verb.PING;
      case LIST_KEYSPACES -> Verb.KEYSPACES;
      case GET_SHARD_MAP -> Verb.SHARD_MAP;
      case LIST_REPLICAS -> Verb.REPLICAS;
      case DESCRIBE -> Verb.DESCRIBE;
      case OPEN_SESSION -> Verb.OPEN_SESSION;
      case GET -> Verb.GET;
      case GET_ALL -> Verb.GET_ALL;
      case PUT -> Verb.PUT;
      case GET_EXPIRY -> Verb.GET_EXPIRY;
      case UPDATE -> Verb.UPDATE;
      case DELETE -> Verb.DELETE;
      case DELETE_RANGE -> Verb.DELETE_RANGE;
      case BATCH -> Verb.BATCH;
      case SCAN -> Verb.SCAN;
      case COUNT -> Verb.COUNT;
      case MANY, WRITE_ALL -> Verb.MANY;
      case TRANSACT -> Verb.TRANSACT;
      case WATCH -> Verb.WATCH;
      case CREATE_KEYSPACE -> Verb.CREATE_KEYSPACE;
      case CREATE_POOL -> Verb.CREATE_POOL;
      case DROP_KEYSPACE -> Verb.DROP_KEYSPACE;
      case CHANGE_NODE -> Verb.CHANGE_NODE;
      case FINISH_UPGRADE -> Verb.FINISH_UPGRADE;
      case EXPORT -> Verb.EXPORT;
      case ADMINISTER -> Verb.ADMINISTER;
      case GET_KEYSPACE -> Verb.GET_KEYSPACE;
      case GET_CAPACITY -> Verb.GET_CAPACITY;
      case SET_CAPACITY -> Verb.SET_CAPACITY;
      case RAISE_LIMITS -> Verb.RAISE_LIMITS;
      case OPEN_SNAPSHOT -> Verb.OPEN_SNAPSHOT;
      case READ_SNAPSHOT -> Verb.READ_SNAPSHOT;
      case CLOSE_SNAPSHOT -> Verb.CLOSE_SNAPSHOT;
      case LOAD -> Verb.LOAD;
      case REVALIDATE -> Verb.REVALIDATE;
    };
  }
}
