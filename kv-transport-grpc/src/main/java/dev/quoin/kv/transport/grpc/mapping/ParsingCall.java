package dev.quoin.kv.transport.grpc.mapping;

import dev.quoin.kv.KvException;
import io.grpc.Context;

/** The call whose request a marshaller parses. gRPC gives the marshaller only the bytes. */
public interface ParsingCall {
  /** Has a value on the node's side of a call. */
  Context.Key<ParsingCall> CURRENT = Context.key("dev.quoin.parsing");

  /** Reserves memory for the keys of a large request, or fails the call and returns false. */
  boolean reserveKeys(long keys);

  /** Fails the call. */
  void refuse(KvException why);
}
