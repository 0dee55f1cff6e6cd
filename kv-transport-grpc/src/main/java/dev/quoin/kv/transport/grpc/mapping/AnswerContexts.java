package dev.quoin.kv.transport.grpc.mapping;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.quoin.kv.spi.message.Response;
import dev.quoin.kv.transport.grpc.v1.AnswerContext;
import dev.quoin.kv.transport.grpc.v1.Moved;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Maps the {@code context} field of data responses, which carries a redirect ({@code Moved}) or a
 * read token ({@code Seen}).
 */
final class AnswerContexts {
  private static final int FIELD = 15;

  private AnswerContexts() {}

  /**
   * Encodes a response that may be a redirect or be wrapped with a read token.
   *
   * @param empty the default instance of the message type
   * @param fields encodes the unwrapped response
   */
  static <A extends Message> A encode(Response response, A empty, Function<Response, A> fields) {
    if (response instanceof Response.Moved moved) {
      return with(empty, AnswerContext.newBuilder().setMoved(moved(moved)));
    }
    if (response instanceof Response.Seen seen) {
      A message = fields.apply(seen.response());
      return with(message, AnswerContext.newBuilder().setReadToken(Values.bytes(seen.token())));
    }
    return fields.apply(response);
  }

  /** Decodes a response, including its redirect or read token. */
  static <A extends Message> Response decode(A message, Function<A, Response> fields) {
    FieldDescriptor field = field(message);
    if (field == null || !message.hasField(field)) {
      return fields.apply(message);
    }
    AnswerContext context = (AnswerContext) message.getField(field);
    if (context.hasMoved()) {
      return moved(context.getMoved());
    }
    Response response = fields.apply(message);
    return context.hasReadToken()
        ? new Response.Seen(response, Values.bytes(context.getReadToken()))
        : response;
  }

  @SuppressWarnings("unchecked") // toBuilder().build() returns the same message type.
  private static <A extends Message> A with(A message, AnswerContext.Builder context) {
    FieldDescriptor field = field(message);
    if (field == null) {
      throw new IllegalArgumentException(
          "%s has no context field for a redirect or read token"
              .formatted(message.getDescriptorForType().getName()));
    }
    return (A) message.toBuilder().setField(field, context.build()).build();
  }

  private static @Nullable FieldDescriptor field(Message message) {
    return message.getDescriptorForType().findFieldByNumber(FIELD);
  }

  private static Moved moved(Response.Moved moved) {
    Moved.Builder sent = Moved.newBuilder().setGroup(moved.group()).setEpoch(moved.epoch());
    if (moved.leader() != null) {
      sent.setLeader(moved.leader());
    }
    return sent.build();
  }

  private static Response.Moved moved(Moved moved) {
    return new Response.Moved(
        Values.number("group", moved.getGroup()),
        moved.hasLeader() ? moved.getLeader() : null,
        Values.saturated(moved.getEpoch()));
  }
}
