package dev.quoin.kv.transport.grpc.mapping;

import dev.quoin.kv.Acknowledgement;
import dev.quoin.kv.Batch;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.Kv;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.transport.grpc.v1.BatchRequest;
import dev.quoin.kv.transport.grpc.v1.CountRequest;
import dev.quoin.kv.transport.grpc.v1.DeleteRangeRequest;
import dev.quoin.kv.transport.grpc.v1.DeleteRequest;
import dev.quoin.kv.transport.grpc.v1.GetAllRequest;
import dev.quoin.kv.transport.grpc.v1.GetRequest;
import dev.quoin.kv.transport.grpc.v1.ManyRequest;
import dev.quoin.kv.transport.grpc.v1.OpenSessionRequest;
import dev.quoin.kv.transport.grpc.v1.PutRequest;
import dev.quoin.kv.transport.grpc.v1.ScanRequest;
import java.util.function.BiFunction;

/**
 * Converts requests, without their context, to and from protobuf. Throws {@link
 * IllegalArgumentException} for an invalid message.
 */
final class Requests {
  private Requests() {}

  static GetRequest.Builder get(Request.Get request) {
    return in(request.keyspace(), GetRequest.newBuilder(), GetRequest.Builder::setKeyspace)
        .setKey(Values.bytes(request.key()))
        .setConsistency(Values.consistency(request.options()));
  }

  static Request.Get get(GetRequest request) {
    return new Request.Get(
        keyspace(request.hasKeyspace(), request.getKeyspace()),
        Values.bytes(request.getKey()),
        Values.readOptions(request.getConsistency()));
  }

  static GetAllRequest.Builder getAll(Request.GetAll request) {
    GetAllRequest.Builder sent =
        in(request.keyspace(), GetAllRequest.newBuilder(), GetAllRequest.Builder::setKeyspace)
            .setConsistency(Values.consistency(request.options()));
    request.keys().forEach(key -> sent.addKeys(Values.bytes(key)));
    return sent;
  }

  static Request.GetAll getAll(GetAllRequest request) {
    return new Request.GetAll(
        keyspace(request.hasKeyspace(), request.getKeyspace()),
        Values.bytes(request.getKeysList()),
        Values.readOptions(request.getConsistency()));
  }

  static PutRequest.Builder put(Request.Put request) {
    PutRequest.Builder sent =
        in(request.keyspace(), PutRequest.newBuilder(), PutRequest.Builder::setKeyspace)
            .setKey(Values.bytes(request.key()))
            .setValue(Values.bytes(request.value()));
    PutOptions options = request.options();
    if (options.expectedVersion() != null) {
      sent.setIfVersion(Values.version(options.expectedVersion()));
    } else if (options.mustBeAbsent()) {
      sent.setIfAbsent(true);
    }
    if (!(options.expiry() instanceof Expiry.Never)) {
      sent.setExpiry(Updates.expiry(options.expiry()));
    }
    return sent.setAcknowledgement(Values.acknowledgement(options.acknowledgement()));
  }

  static Request.Put put(PutRequest request) {
    PutOptions options =
        request.hasIfVersion()
            ? PutOptions.ifVersion(Values.version(request.getIfVersion()))
            : request.getIfAbsent() ? PutOptions.ifAbsent() : PutOptions.ALWAYS;
    Acknowledgement level = Values.acknowledgement(request.getAcknowledgement());
    options = level == null ? options : options.acknowledged(level);
    return new Request.Put(
        keyspace(request.hasKeyspace(), request.getKeyspace()),
        Values.bytes(request.getKey()),
        Values.bytes(request.getValue()),
        request.hasExpiry() ? options.expires(Updates.expiry(request.getExpiry())) : options);
  }

  static DeleteRequest.Builder delete(Request.Delete request) {
    DeleteRequest.Builder sent =
        in(request.keyspace(), DeleteRequest.newBuilder(), DeleteRequest.Builder::setKeyspace)
            .setKey(Values.bytes(request.key()));
    if (request.options().expectedVersion() != null) {
      sent.setIfVersion(Values.version(request.options().expectedVersion()));
    }
    return sent.setAcknowledgement(Values.acknowledgement(request.options().acknowledgement()));
  }

  static Request.Delete delete(DeleteRequest request) {
    DeleteOptions options =
        request.hasIfVersion()
            ? DeleteOptions.ifVersion(Values.version(request.getIfVersion()))
            : DeleteOptions.ALWAYS;
    Acknowledgement level = Values.acknowledgement(request.getAcknowledgement());
    return new Request.Delete(
        keyspace(request.hasKeyspace(), request.getKeyspace()),
        Values.bytes(request.getKey()),
        level == null ? options : options.acknowledged(level));
  }

  static DeleteRangeRequest.Builder deleteRange(Request.DeleteRange request) {
    return in(
            request.keyspace(),
            DeleteRangeRequest.newBuilder(),
            DeleteRangeRequest.Builder::setKeyspace)
        .setRange(Values.range(request.range()));
  }

  static Request.DeleteRange deleteRange(DeleteRangeRequest request) {
    return new Request.DeleteRange(
        keyspace(request.hasKeyspace(), request.getKeyspace()), Values.range(request.getRange()));
  }

  static BatchRequest.Builder batch(Request.Batch request) {
    BatchRequest.Builder sent =
        in(request.keyspace(), BatchRequest.newBuilder(), BatchRequest.Builder::setKeyspace);
    for (Batch.Write write : request.batch().writes()) {
      if (write instanceof Batch.Put put) {
        BatchRequest.Put.Builder sentPut =
            sent.addWritesBuilder()
                .getPutBuilder()
                .setKey(Values.bytes(put.key()))
                .setValue(Values.bytes(put.value()));
        if (!put.expiry().equals(Expiry.NEVER)) {
          sentPut.setExpiry(Updates.expiry(put.expiry()));
        }
      } else {
        sent.addWritesBuilder().setDelete(Values.bytes(write.key()));
      }
    }
    return sent;
  }

  static Request.Batch batch(BatchRequest request) {
    Batch.Builder batch = Batch.builder();
    for (BatchRequest.Write write : request.getWritesList()) {
      switch (write.getWriteCase()) {
        case PUT ->
            batch.put(
                Values.bytes(write.getPut().getKey()),
                Values.bytes(write.getPut().getValue()),
                Updates.expiry(write.getPut().getExpiry()));
        case DELETE -> batch.delete(Values.bytes(write.getDelete()));
        case WRITE_NOT_SET ->
            throw new IllegalArgumentException(
                "a write in the batch is empty; expected put or delete");
      }
    }
    return new Request.Batch(keyspace(request.hasKeyspace(), request.getKeyspace()), batch.build());
  }

  static ScanRequest.Builder scan(Request.Scan request) {
    dev.quoin.kv.Scan scan = request.scan();
    ScanRequest.Builder sent =
        in(request.keyspace(), ScanRequest.newBuilder(), ScanRequest.Builder::setKeyspace)
            .setRange(Values.range(scan.range()))
            .setReverse(scan.isReverse())
            .setPageBytes(scan.pageBytes())
            .setKeysOnly(scan.isKeysOnly())
            .setWithExpiries(request.withExpiries())
            .setOmitLeaseEnds(request.omitsLeaseEnds())
            .setConsistency(Values.consistency(scan.readOptions()));
    if (scan.limit() != Long.MAX_VALUE) {
      sent.setLimit(scan.limit());
    }
    if (request.pages() != Request.Scan.ALL_PAGES) {
      sent.setMaxPages(request.pages());
    }
    return sent;
  }

  static Request.Scan scan(ScanRequest request) {
    dev.quoin.kv.Scan scan =
        dev.quoin.kv.Scan.range(Values.range(request.getRange()))
            .with(Values.readOptions(request.getConsistency()));
    if (request.getReverse()) {
      scan = scan.reversed();
    }
    if (request.hasLimit()) {
      scan = scan.limit(Values.saturated(request.getLimit()));
    }
    if (request.getPageBytes() != 0) {
      scan = scan.pageBytes(Values.saturated(request.getPageBytes()));
    }
    if (request.getKeysOnly()) {
      scan = scan.keysOnly();
    }
    int pages =
        request.getMaxPages() == 0
            ? Request.Scan.ALL_PAGES
            : Values.saturated(request.getMaxPages());
    return new Request.Scan(
        keyspace(request.hasKeyspace(), request.getKeyspace()),
        scan,
        pages,
        request.getWithExpiries(),
        request.getOmitLeaseEnds());
  }

  static CountRequest.Builder count(Request.Count request) {
    return in(request.keyspace(), CountRequest.newBuilder(), CountRequest.Builder::setKeyspace)
        .setRange(Values.range(request.range()))
        .setWithBytes(request.withBytes());
  }

  static Request.Count count(CountRequest request) {
    return new Request.Count(
        keyspace(request.hasKeyspace(), request.getKeyspace()),
        Values.range(request.getRange()),
        request.getWithBytes());
  }

  static ManyRequest.Builder many(Request.Many request) {
    ManyRequest.Builder sent = ManyRequest.newBuilder();
    request.requests().forEach(part -> sent.addOperations(operation(part)));
    return sent;
  }

  static ManyRequest.Operation.Builder operation(Request part) {
    ManyRequest.Operation.Builder sent = ManyRequest.Operation.newBuilder();
    return switch (part) {
      case Request.Get get -> sent.setGet(get(get));
      case Request.Put put -> sent.setPut(put(put));
      case Request.Update update -> sent.setUpdate(Updates.update(update));
      case Request.Delete delete -> sent.setDelete(delete(delete));
      default -> throw new IllegalArgumentException("not a part of a request: " + part);
    };
  }

  static Request.Many many(ManyRequest request) {
    return new Request.Many(request.getOperationsList().stream().map(Requests::operation).toList());
  }

  static Request operation(ManyRequest.Operation operation) {
    return switch (operation.getOperationCase()) {
      case GET -> get(operation.getGet());
      case PUT -> put(operation.getPut());
      case DELETE -> delete(operation.getDelete());
      case UPDATE -> Updates.update(operation.getUpdate());
      case OPERATION_NOT_SET ->
          throw new IllegalArgumentException(
              "an operation is empty; expected get, put, delete or update");
    };
  }

  static OpenSessionRequest.Builder openSession(Request.OpenSession request) {
    return OpenSessionRequest.newBuilder().setSession(request.session());
  }

  static Request.OpenSession openSession(OpenSessionRequest request) {
    if (request.getSession() == 0) {
      throw new IllegalArgumentException("session: 0 (expected: a random number other than 0)");
    }
    return new Request.OpenSession(request.getSession());
  }

  /** Sets the keyspace on a builder, unless it is the default keyspace. */
  static <B> B in(String keyspace, B builder, BiFunction<B, String, B> setter) {
    return keyspace.equals(Kv.DEFAULT_KEYSPACE) ? builder : setter.apply(builder, keyspace);
  }

  static String keyspace(boolean named, String name) {
    return named ? name : Kv.DEFAULT_KEYSPACE;
  }
}
