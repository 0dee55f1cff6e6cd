package dev.quoin.kv.transport.grpc.mapping;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import dev.quoin.kv.spi.internal.RequestKeys;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/**
 * A marshaller that returns null for a malformed request, and a marker for one with {@linkplain
 * RequestKeys too many keys}. If it threw, gRPC would fail the call as a server error and log it.
 */
final class RequestMarshaller<Q extends Message> implements Marshaller<Q> {
  /** An element of a repeated field has at least a tag and a length. */
  private static final int MIN_ELEMENT_BYTES = 2;

  private final Marshaller<Q> messages;
  private final Q tooManyKeys;

  @SuppressWarnings("unchecked") // A message's builder builds its own type.
  RequestMarshaller(Q kind) {
    this.messages = ProtoUtils.marshaller(kind);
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
          message.markSupported() ? message : new ByteArrayInputStream(message.readAllBytes());
      return countKeys(bytes) > RpcMethod.MAX_KEYS ? tooManyKeys : messages.parse(bytes);
    } catch (IOException e) {
      return null;
    } catch (StatusRuntimeException e) {
      if (e.getCause() instanceof InvalidProtocolBufferException) {
        return null;
      }
      throw e;
    }
  }

  /** Like {@link #parse(InputStream)}, but without a stream's buffer for a small request. */
  @SuppressWarnings("unchecked") // A message's parser parses its own type.
  @Nullable Q parse(ByteString message) {
    if (mayHaveTooManyKeys(message.size())) {
      return parse(message.newInput());
    }
    try {
      return (Q) tooManyKeys.getParserForType().parseFrom(message);
    } catch (InvalidProtocolBufferException e) {
      return null;
    }
  }

  private static boolean mayHaveTooManyKeys(int bytes) {
    return bytes > RpcMethod.MAX_KEYS * MIN_ELEMENT_BYTES;
  }

  /** Counts without allocating or consuming anything. Returns 0 if there cannot be too many. */
  private long countKeys(InputStream bytes) throws IOException {
    if (!mayHaveTooManyKeys(bytes.available())) {
      return 0;
    }
    bytes.mark(Integer.MAX_VALUE);
    long keys =
        countElements(CodedInputStream.newInstance(bytes), tooManyKeys.getDescriptorForType());
    bytes.reset();
    return keys;
  }

  /** Counts the elements of the outermost repeated fields. No message contains its own type. */
  private static long countElements(CodedInputStream in, Descriptor type) throws IOException {
    long elements = 0;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
      if (field == null || field.isRepeated()) {
        // Protobuf keeps unknown fields too.
        elements++;
        in.skipField(tag);
      } else if (field.getType() == FieldDescriptor.Type.MESSAGE
          && WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
        int outer = in.pushLimit(in.readRawVarint32());
        elements += countElements(in, field.getMessageType());
        in.popLimit(outer);
      } else {
        in.skipField(tag);
      }
    }
    return elements;
  }
}
