package dev.quoin.kv.transport.grpc.mapping;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.WireFormat;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.KvException;
import dev.quoin.kv.internal.wire.RequestKeys;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/**
 * A marshaller that returns null for a malformed request or one whose call it has failed, and a
 * marker for one with {@linkplain RequestKeys too many keys}. If it threw, gRPC would fail the call
 * as a server error and log it.
 */
final class RequestMarshaller<Q extends Message> implements Marshaller<Q> {
  /** Far above any name or trace. Decoding a string takes up to five times its size. */
  static final int MAX_STRING_BYTES = 1 << 20;

  /** Requests with more keys could fill the heap if each event loop parsed one. */
  private static final long MANY_KEYS = RpcMethod.MAX_KEYS / 8;

  /** An element of a repeated field has at least a tag and a length. */
  private static final int MIN_ELEMENT_BYTES = 2;

  private final Marshaller<Q> messages;

  /** Drops unknown fields, which would take up to a hundred times their size. */
  private final Parser<Q> parser;

  private final Q tooManyKeys;

  @SuppressWarnings("unchecked") // A message's builder and parser return its own type.
  RequestMarshaller(Q kind) {
    this.messages = ProtoUtils.marshaller(kind);
    this.parser = DiscardUnknownFieldsParser.wrap((Parser<Q>) kind.getParserForType());
    this.tooManyKeys = (Q) kind.newBuilderForType().build();
  }

  /** Returns whether {@link #parse} has returned this message instead of the request. */
  @SuppressWarnings("ReferenceEquality") // The marker equals a valid, empty message.
  boolean hasTooManyKeys(Q parsed) {
    return parsed == tooManyKeys;
  }

  @Override
  public InputStream stream(Q request) {
    return messages.stream(request);
  }

  @Override
  public @Nullable Q parse(InputStream message) {
    try {
      // A stream that decompresses can be read only once, and does not know its length.
      InputStream bytes =
          message.markSupported() ? message : ByteString.readFrom(message).newInput();
      long keys = countKeys(bytes);
      if (keys > RpcMethod.MAX_KEYS) {
        return tooManyKeys;
      }
      return keys <= MANY_KEYS || ParsingCall.CURRENT.get().reserveKeys(keys)
          ? parser.parseFrom(bytes)
          : null;
    } catch (IOException | UncheckedIOException e) {
      return null;
    } catch (StatusRuntimeException e) {
      // This is how gRPC's stream reports that the message inflates beyond max-frame.
      if (e.getStatus().getCode() != Status.Code.RESOURCE_EXHAUSTED) {
        throw e;
      }
      String why = e.getStatus().getDescription() + "; the limit is the listener's max-frame";
      ParsingCall.CURRENT.get().refuse(KvException.notApplied(ErrorCode.TOO_LARGE, why));
      return null;
    }
  }

  /** Like {@link #parse(InputStream)}, but without a stream's buffer for a small request. */
  @Nullable Q parse(ByteString message) {
    if (mayExceedLimits(message.size())) {
      return parse(message.newInput());
    }
    try {
      return parser.parseFrom(message);
    } catch (InvalidProtocolBufferException e) {
      return null;
    }
  }

  private static boolean mayExceedLimits(int bytes) {
    return bytes > Math.min(RpcMethod.MAX_KEYS * MIN_ELEMENT_BYTES, MAX_STRING_BYTES);
  }

  /** Counts without allocating or consuming anything. Returns 0 if there cannot be too many. */
  private long countKeys(InputStream bytes) throws IOException {
    if (!mayExceedLimits(bytes.available())) {
      return 0;
    }
    bytes.mark(Integer.MAX_VALUE);
    long keys =
        countElements(CodedInputStream.newInstance(bytes), tooManyKeys.getDescriptorForType());
    bytes.reset();
    return keys;
  }

  /**
   * Counts the elements of repeated fields, and throws if a string is too long. No message contains
   * its own type.
   */
  private static long countElements(CodedInputStream in, Descriptor type) throws IOException {
    long elements = 0;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
      if (field == null || WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
        in.skipField(tag);
        continue;
      }
      int length = in.readRawVarint32();
      elements += field.isRepeated() ? 1 : 0;
      if (field.getType() == FieldDescriptor.Type.MESSAGE) {
        int outer = in.pushLimit(length);
        elements += countElements(in, field.getMessageType());
        in.popLimit(outer);
      } else if (field.getType() == FieldDescriptor.Type.STRING && length > MAX_STRING_BYTES) {
        throw new InvalidProtocolBufferException(field.getName() + " is too long");
      } else {
        in.skipRawBytes(length);
      }
    }
    return elements;
  }
}
