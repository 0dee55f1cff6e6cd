package dev.quoin.kv.resp.command;

import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.ErrorCode;
import dev.quoin.kv.Outcome;
import dev.quoin.kv.listener.text.Step;
import dev.quoin.kv.resp.codec.RespArguments;
import dev.quoin.kv.resp.codec.RespCall;
import dev.quoin.kv.resp.codec.RespErrors;
import dev.quoin.kv.resp.codec.RespWriter;
import dev.quoin.kv.spi.message.Request;
import dev.quoin.kv.spi.message.Response;
import java.util.List;

/**
 * {@code DEL key…} and {@code UNLINK key…}. Several keys are deleted in one transaction. They are
 * deleted separately in an eventual pool, and if there are more than a transaction may have.
 */
final class DeleteCommand {
  private static final int CHUNK_KEYS = 128;

  private DeleteCommand() {}

  static Step start(RespArguments arguments, RespSession session) {
    List<Request> deletes =
        arguments.bytes(1, arguments.count()).stream()
            .<Request>map(key -> new Request.Delete(session.keyspace(), key, DeleteOptions.ALWAYS))
            .toList();
    return deletes.size() == 1
        ? KeyCommands.counted(deletes.get(0))
        : KeyCommands.ifAllowed(deletes, session, together(deletes));
  }

  private static Step together(List<Request> deletes) {
    return RespCall.exclusive(
        new Request.Transact(List.of(), deletes, List.of()),
        Response.class,
        (response, out) -> {
          if (response instanceof Response.Transacted done) {
            RespWriter.integer(
                out,
                done.responses().stream()
                    .mapToLong(each -> ((Response.Counted) each).count())
                    .sum());
          } else if (response instanceof Response.Failed failed
              && !isInDoubt(failed)
              && (failed.code() == ErrorCode.UNSUPPORTED || failed.code() == ErrorCode.TOO_LARGE)) {
            return separately(deletes, 0, 0);
          } else {
            RespWriter.error(out, RespErrors.of(response));
          }
          return null;
        });
  }

  private static Step separately(List<Request> deletes, int from, long before) {
    int to = Math.min(deletes.size(), from + CHUNK_KEYS);
    return new RespCall<>(
        new Request.Many(deletes.subList(from, to)),
        Response.class,
        (answer, out) -> {
          if (!(answer instanceof Response.Many many)) {
            RespWriter.error(out, deleteError(answer, before));
            return null;
          }
          long removed = before;
          Response failure = null;
          for (Response response : many.responses()) {
            if (response instanceof Response.Counted counted) {
              removed += counted.count();
            } else if (failure == null || isInDoubt(response)) {
              failure = response;
            }
          }
          if (failure != null) {
            RespWriter.error(out, deleteError(failure, removed));
            return null;
          }
          if (to < deletes.size()) {
            return separately(deletes, to, removed);
          }
          RespWriter.integer(out, removed);
          return null;
        });
  }

  private static boolean isInDoubt(Response response) {
    return response instanceof Response.Failed failed && failed.outcome() != Outcome.NOT_APPLIED;
  }

  /** Returns the error for a failed delete, marked as partial if other keys were deleted. */
  private static String deleteError(Response response, long removed) {
    if (!(response instanceof Response.Failed failed) || removed == 0 || isInDoubt(failed)) {
      return RespErrors.of(response);
    }
    return RespErrors.of(RespErrors.partial("failed after deleting " + removed + " keys", failed));
  }
}
