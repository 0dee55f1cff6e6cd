package dev.quoin.kv.tck.search;

import dev.quoin.kv.Acknowledgement;
import dev.quoin.kv.Bytes;
import dev.quoin.kv.DeleteOptions;
import dev.quoin.kv.Expiry;
import dev.quoin.kv.PutOptions;
import dev.quoin.kv.ReadOptions;
import dev.quoin.kv.Version;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Generates the calls on single keys, through every {@link View}. */
final class PointSteps {
  private final Inputs inputs;
  private final View view;
  private final Bytes key;
  private final Id id;
  private final Bytes value;

  /** Chooses the view, key and value of one step. */
  PointSteps(Inputs inputs) {
    this.inputs = inputs;
    this.view = View.random(inputs);
    this.key = inputs.key();
    this.id = new Id(view.name(), key);
    this.value = inputs.value();
  }

  Step get() {
    if (inputs.oneIn(2)) {
      return new Step(
          view.text("get", key),
          run ->
              run.check(
                  draft -> draft.get(id),
                  () ->
                      view.call(
                          run,
                          k -> k.get(key),
                          k -> k.get(key),
                          k -> k.get(key),
                          k -> k.get(key))));
    }
    Argument<ReadOptions> read = inputs.readOptions();
    return new Step(
        view.text("get", key, read),
        run -> {
          ReadOptions options = read.in(run);
          run.check(
              draft -> draft.get(id),
              () ->
                  view.call(
                      run,
                      k -> k.get(key, options),
                      k -> k.get(key, options),
                      k -> k.get(key, options),
                      k -> k.get(key, options)));
        });
  }

  Step put() {
    return new Step(
        view.text("put", key, value),
        run ->
            run.check(
                draft -> draft.put(id, value, Expiry.NEVER),
                () ->
                    view.call(
                        run,
                        k -> k.put(key, value),
                        k -> k.put(key, value),
                        k -> k.put(key, value),
                        k -> k.put(key, value))));
  }

  Step putWithOptions() {
    boolean isConditional = inputs.oneIn(2);
    Argument<Version> version = isConditional && !inputs.oneIn(3) ? inputs.version(id) : null;
    Argument<Expiry> lifetime = inputs.expiry();
    Acknowledgement level = acknowledgement();
    String condition = !isConditional ? "always" : version == null ? "if absent" : "if " + version;
    return new Step(
        view.text("put", key, value, condition, lifetime, String.valueOf(level)),
        run -> {
          Version required = version == null ? null : version.in(run);
          Expiry expiry = lifetime.in(run);
          PutOptions base =
              !isConditional
                  ? PutOptions.ALWAYS
                  : required == null ? PutOptions.ifAbsent() : PutOptions.ifVersion(required);
          PutOptions options = expiring(level == null ? base : base.acknowledged(level), expiry);
          boolean hasOnlyExpiry = !isConditional && level == null;
          run.check(
              draft -> {
                if (isConditional) {
                  draft.require(id, required);
                }
                return draft.put(id, value, expiry);
              },
              () ->
                  view.call(
                      run,
                      k -> hasOnlyExpiry ? k.put(key, value, expiry) : k.put(key, value, options),
                      k -> hasOnlyExpiry ? k.put(key, value, expiry) : k.put(key, value, options),
                      k -> hasOnlyExpiry ? k.put(key, value, expiry) : k.put(key, value, options),
                      k -> hasOnlyExpiry ? k.put(key, value, expiry) : k.put(key, value, options)));
        });
  }

  private static PutOptions expiring(PutOptions options, Expiry expiry) {
    return switch (expiry) {
      case Expiry.Never _, Expiry.Kept _ -> options.expires(expiry);
      case Expiry.After after -> options.expiresAfter(after.time());
      case Expiry.At at -> options.expiresAt(at.moment());
    };
  }

  private @Nullable Acknowledgement acknowledgement() {
    return inputs.oneIn(4) ? inputs.pick(List.of(Acknowledgement.values())) : null;
  }

  Step putIfAbsent() {
    if (inputs.oneIn(2)) {
      return new Step(
          view.text("putIfAbsent", key, value),
          run ->
              run.check(
                  draft -> draft.putIf(id, null, value, Expiry.NEVER),
                  () ->
                      view.call(
                          run,
                          k -> k.putIfAbsent(key, value),
                          k -> k.putIfAbsent(key, value),
                          k -> k.putIfAbsent(key, value),
                          k -> k.putIfAbsent(key, value))));
    }
    Argument<Expiry> lifetime = inputs.expiry();
    return new Step(
        view.text("putIfAbsent", key, value, lifetime),
        run -> {
          Expiry expiry = lifetime.in(run);
          run.check(
              draft -> draft.putIf(id, null, value, expiry),
              () ->
                  view.call(
                      run,
                      k -> k.putIfAbsent(key, value, expiry),
                      k -> k.putIfAbsent(key, value, expiry),
                      k -> k.putIfAbsent(key, value, expiry),
                      k -> k.putIfAbsent(key, value, expiry)));
        });
  }

  Step compareAndSet() {
    Argument<Version> version = inputs.version(id);
    if (inputs.oneIn(2)) {
      return new Step(
          view.text("compareAndSet", key, version, value),
          run -> {
            Version required = version.in(run);
            run.check(
                draft -> draft.putIf(id, required, value, Expiry.NEVER),
                () ->
                    view.call(
                        run,
                        k -> k.compareAndSet(key, required, value),
                        k -> k.compareAndSet(key, required, value),
                        k -> k.compareAndSet(key, required, value),
                        k -> k.compareAndSet(key, required, value)));
          });
    }
    Argument<Expiry> lifetime = inputs.expiry();
    return new Step(
        view.text("compareAndSet", key, version, value, lifetime),
        run -> {
          Version required = version.in(run);
          Expiry expiry = lifetime.in(run);
          run.check(
              draft -> draft.putIf(id, required, value, expiry),
              () ->
                  view.call(
                      run,
                      k -> k.compareAndSet(key, required, value, expiry),
                      k -> k.compareAndSet(key, required, value, expiry),
                      k -> k.compareAndSet(key, required, value, expiry),
                      k -> k.compareAndSet(key, required, value, expiry)));
        });
  }

  Step delete() {
    if (inputs.oneIn(2)) {
      return new Step(
          view.text("delete", key),
          run ->
              run.check(
                  draft -> draft.delete(id),
                  () ->
                      view.call(
                          run,
                          k -> k.delete(key),
                          k -> k.delete(key),
                          k -> k.delete(key),
                          k -> k.delete(key))));
    }
    Argument<Version> version = inputs.oneIn(4) ? null : inputs.version(id);
    Acknowledgement level = acknowledgement();
    return new Step(
        view.text(
            "delete", key, version == null ? "always" : "if " + version, String.valueOf(level)),
        run -> {
          Version required = version == null ? null : version.in(run);
          DeleteOptions base =
              required == null ? DeleteOptions.ALWAYS : DeleteOptions.ifVersion(required);
          DeleteOptions options = level == null ? base : base.acknowledged(level);
          run.check(
              draft -> {
                if (required != null) {
                  draft.require(id, required);
                }
                return draft.delete(id);
              },
              () ->
                  view.call(
                      run,
                      k -> k.delete(key, options),
                      k -> k.delete(key, options),
                      k -> k.delete(key, options),
                      k -> k.delete(key, options)));
        });
  }

  Step expiry() {
    return new Step(
        view.text("expiry", key),
        run ->
            run.check(
                draft -> draft.expiry(id),
                () ->
                    view.call(
                        run,
                        k -> k.expiry(key),
                        k -> k.expiry(key),
                        k -> k.expiry(key),
                        k -> k.expiry(key))));
  }

  Step expire() {
    Argument<Expiry> lifetime = inputs.expiry();
    return new Step(
        view.text("expire", key, lifetime),
        run -> {
          Expiry expiry = lifetime.in(run);
          run.check(
              draft -> draft.expire(id, expiry),
              () ->
                  view.call(
                      run,
                      k -> k.expire(key, expiry),
                      k -> k.expire(key, expiry),
                      k -> k.expire(key, expiry),
                      k -> k.expire(key, expiry)));
        });
  }

  Step increment() {
    long delta = inputs.delta();
    return new Step(
        view.text("increment", key, delta),
        run ->
            run.check(
                draft -> draft.increment(id, delta),
                () ->
                    view.call(
                        run,
                        k -> k.increment(key, delta),
                        k -> k.increment(key, delta),
                        k -> k.increment(key, delta),
                        k -> k.increment(key, delta))));
  }

  Step append() {
    View untyped = view.untyped();
    return new Step(
        untyped.text("append", key, value),
        run ->
            run.check(
                draft -> draft.append(id, value),
                () -> untyped.call(run, k -> k.append(key, value), k -> k.append(key, value))));
  }

  Step getAndPut() {
    View untyped = view.untyped();
    Argument<Expiry> lifetime = inputs.expiry();
    return new Step(
        untyped.text("getAndPut", key, value, lifetime),
        run -> {
          Expiry expiry = lifetime.in(run);
          run.check(
              draft -> {
                Optional<Expected> previous = draft.get(id);
                var _ = draft.put(id, value, expiry);
                return previous;
              },
              () ->
                  untyped.call(
                      run,
                      k -> k.getAndPut(key, value, expiry),
                      k -> k.getAndPut(key, value, expiry)));
        });
  }

  Step getAndDelete() {
    View untyped = view.untyped();
    return new Step(
        untyped.text("getAndDelete", key),
        run ->
            run.check(
                draft -> {
                  Optional<Expected> previous = draft.get(id);
                  var _ = draft.delete(id);
                  return previous;
                },
                () -> untyped.call(run, k -> k.getAndDelete(key), k -> k.getAndDelete(key))));
  }
}
